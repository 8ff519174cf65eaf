# SPDX-License-Identifier: Apache-2.0
#
# docs/operation/kubernetes.md explains these values.

# Required: your RocketMQ name servers, as host:port;host:port.
nameServers: ""

# Built from container/Dockerfile. Give each build its own tag.
image:
  repository: rocketmq-mqtt
  # Empty: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Gateways. The first three contain the metadata members, unless members.separate is set.
replicas: 3

# Any key of docs/reference/configuration.md, for all pods. The chart opens the ports that you set here.
config:
  nettyWorkerThreadNum: 2
  nameServerTimeoutMs: 60000
  metaTimeoutMs: 60000
  closeTimeoutMs: 30000
  # Pods have no file of users: "mqttctl users add" stores them in the metadata.
  usersFile: none

# Keys with a secret, such as rocketmqSecretKey, and username. The chart generates clusterSecret, frontSecret, adminToken
# and secretKey once, unless you set them here.
secrets: {}
# Your own secret with these keys, instead of the one of the chart.
existingSecret: ""

tls:
  # A secret with tls.crt and tls.key (PKCS#8). It is mounted at /etc/mqtt/tls, and opens port 8883.
  secretName: ""

# Where devices connect.
service:
  type: ClusterIP
  # With "Local", the pod sees the address of the device; with "Cluster", that of a host.
  externalTrafficPolicy: Local
  annotations: {}

# The volume of each member. Kubernetes cannot change these values later.
storage:
  size: 10Gi
  className: ""

gateway:
  javaOptions: -Xms1g -Xmx1g -XX:MaxDirectMemorySize=512m
  resources:
    requests: {cpu: "1", memory: 2560Mi}
    limits: {memory: 2560Mi}

members:
  # For large sites: three members in their own pods. This cannot be changed after the installation.
  separate: false
  # Empty: image.tag. Set it only to go back to the last release, which must reach the gateways first.
  imageTag: ""
  # An upgrade is refused while a pod with a member is not ready, unless it is this revision. The refusal names the number.
  repairRevision: 0
  javaOptions: -Xms128m -Xmx512m
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 1Gi}

# Fronts keep devices connected while gateways restart.
front:
  enabled: false
  replicas: 2
  # Keys that differ from "config".
  config:
    closeTimeoutMs: 20000
  javaOptions: -Xms512m -Xmx512m -XX:MaxDirectMemorySize=512m
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}

# Keeps between "replicas" and maxReplicas gateways. It needs fronts, and monitoring/prometheus-adapter.yml.
autoscaler:
  enabled: false
  maxReplicas: 10
  eventLoopUtilization: 500m
  connections: 20000

networkPolicy:
  # Without it, every pod of the cluster can connect to the ports of members and gateways.
  enabled: true
  # Peers of a NetworkPolicy that may reach the console and the metrics; empty: all.
  adminFrom: []

monitoring:
  # A PodMonitor for the Prometheus Operator.
  enabled: false
  interval: 15s
  labels: {}
  # Only with adminTls: how Prometheus checks the certificate.
  tlsConfig: {}

# For all pods.
pods:
  # Whether a member stays unscheduled rather than share a host with another member. Set false for a trial on one host.
  oneMemberPerHost: true
  # The same for zones; it needs three. Set it at the installation: a volume keeps its member in its zone.
  oneMemberPerZone: false
  # Set the IDs to null where the platform assigns them.
  securityContext: {runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001}
  annotations: {}
  labels: {}
  nodeSelector: {}
  nodeAffinity: {}
  tolerations: []
  priorityClassName: ""
  # For files that keys name, such as aclFile. Mount secrets with defaultMode 0440.
  volumes: []
  volumeMounts: []
