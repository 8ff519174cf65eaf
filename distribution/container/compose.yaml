# SPDX-License-Identifier: Apache-2.0
#
# A cluster on one host, to see it work: RocketMQ, three equal nodes, and a load balancer on port 1883.
# docs/operation/containers.md has the commands, which also write the secrets to the file .env in this folder.

name: rocketmq-mqtt

x-restricted: &restricted
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Java unpacks native libraries there.
  tmpfs: ["/tmp:exec,mode=1777"]
  restart: unless-stopped

x-rocketmq: &rocketmq
  <<: *restricted
  image: apache/rocketmq:5.3.2
  # RocketMQ's scripts do not pass SIGTERM on to Java. This sends it to their process group, and waits until Java has
  # closed its output.
  entrypoint:
    - bash
    - -c
    - |
      set -m -o pipefail
      trap 'trap "" TERM; kill %1; wait; exit 143' TERM
      "$$@" 2>&1 | (trap '' TERM; exec cat) &
      wait %1
    - rocketmq
  # The broker writes its files before it ends.
  stop_grace_period: 60s

x-node: &node
  <<: *restricted
  image: rocketmq-mqtt:3.0.0-SNAPSHOT
  depends_on: [namesrv, broker]
  # Longer than MQTT_STOP_TIMEOUT, which is longer than closeTimeoutMs.
  stop_grace_period: 75s
x-node-environment: &node-environment
  MQTT_NAMESRV_ADDR: namesrv:9876
  MQTT_NAME_SERVER_TIMEOUT_MS: "60000"
  MQTT_CLUSTER_NODES: node-1,node-2,node-3
  MQTT_CLUSTER_SECRET: ${CLUSTER_SECRET:?at least 32 random characters}
  # This RocketMQ has no other applications. Otherwise list the topics of devices.
  MQTT_OPEN_TOPICS: "*"
  MQTT_AUTH: hmac
  MQTT_USERNAME: ${DEVICE_USERNAME:?user name of the devices}
  MQTT_SECRET_KEY: ${DEVICE_SECRET_KEY:?key of the passwords of the devices}
  # Only the load balancer: the gateway trusts the client addresses that it reports.
  MQTT_PROXY_FROM: 172.30.83.10/32
  # The load balancer checks /readyz, which needs no token. Other hosts cannot reach this port.
  MQTT_EXPORTER_ADDRESS: 0.0.0.0
  MQTT_ADMIN_TOKEN: ${ADMIN_TOKEN:?at least 16 random characters, for /metrics and /status}
  MQTT_CLOSE_TIMEOUT_MS: "50000"
  MQTT_STOP_TIMEOUT: "70"
  MQTT_JAVA_OPTS: -Xms256m -Xmx768m

services:
  # RocketMQ's image has no folder for data, so new volumes belong to root.
  volumes:
    <<: *rocketmq
    entrypoint: ["chown", "rocketmq:rocketmq", "/namesrv", "/broker"]
    command: []
    user: root
    working_dir: /
    cap_add: [CHOWN]
    network_mode: none
    volumes: ["namesrv:/namesrv", "broker:/broker"]
    restart: "no"

  # RocketMQ keeps its data and logs below user.home.
  namesrv:
    <<: *rocketmq
    command: ["sh", "mqnamesrv"]
    environment:
      JAVA_OPT_EXT: -Xms256m -Xmx256m -Xmn64m -Duser.home=/data
    volumes: ["namesrv:/data"]
    depends_on:
      volumes: {condition: service_completed_successfully}

  broker:
    <<: *rocketmq
    command: ["sh", "mqbroker", "-n", "namesrv:9876", "-c", "/etc/rocketmq/broker.conf"]
    environment:
      JAVA_OPT_EXT: -Xms512m -Xmx512m -Xmn128m -Duser.home=/data
    volumes:
      - ./broker.conf:/etc/rocketmq/broker.conf:ro
      - broker:/data
    depends_on:
      volumes: {condition: service_completed_successfully}
      namesrv: {condition: service_started}

  node-1:
    <<: *node
    environment:
      <<: *node-environment
      MQTT_NODE_NAME: node-1
      MQTT_SELF_ADDRESS: node-1:8081
    volumes: ["node-1:/home/mqtt/data"]
  node-2:
    <<: *node
    environment:
      <<: *node-environment
      MQTT_NODE_NAME: node-2
      MQTT_SELF_ADDRESS: node-2:8081
    volumes: ["node-2:/home/mqtt/data"]
  node-3:
    <<: *node
    environment:
      <<: *node-environment
      MQTT_NODE_NAME: node-3
      MQTT_SELF_ADDRESS: node-3:8081
    volumes: ["node-3:/home/mqtt/data"]

  balancer:
    <<: *restricted
    image: haproxy:3.0
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    ports: ["1883:1883"]
    # Two files for each connection of maxconn.
    ulimits:
      nofile: 524288
    depends_on: [node-1, node-2, node-3]
    networks:
      default: {ipv4_address: 172.30.83.10}

# The load balancer has a fixed address, outside the range for the others. If this network is in use, choose another one,
# here and in MQTT_PROXY_FROM.
networks:
  default:
    ipam:
      config:
        - {subnet: 172.30.83.0/24, ip_range: 172.30.83.128/25}

volumes:
  namesrv:
  broker:
  node-1:
  node-2:
  node-3:
