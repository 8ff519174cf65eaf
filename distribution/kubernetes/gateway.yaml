# SPDX-License-Identifier: Apache-2.0
#
# The gateways. They need no permanent disk, because their names are those of the pods. Set MQTT_NAMESRV_ADDR to the address
# of your RocketMQ name server.
# Fronts find the gateways by this name. It includes pods that start or stop, because a gateway itself tells the fronts
# whether it is ready. Gateways find each other through the metadata.
apiVersion: v1
kind: Service
metadata:
  name: mqtt-gateway
  labels: {app: mqtt-gateway}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: mqtt-gateway}
  ports:
    - {name: peers, port: 7001}
    - {name: fronts, port: 7002}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mqtt-gateway
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: mqtt-gateway}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mqtt-gateway
spec:
  serviceName: mqtt-gateway
  # autoscaler.yaml sets "replicas". With a number here, each "kubectl apply" would undo its work.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: mqtt-gateway}
  template:
    metadata:
      labels: {app: mqtt-gateway}
    spec:
      enableServiceLinks: false
      # Longer than preStop (5 s) and MQTT_STOP_TIMEOUT together.
      terminationGracePeriodSeconds: 90
      securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: mqtt-gateway}
      containers:
        - name: gateway
          image: rocketmq-mqtt:2.0.0
          args: ["start", "--foreground"]
          env:
            - name: MQTT_NODE_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: MQTT_PEER_ADDRESS
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: MQTT_NAMESRV_ADDR
              value: rocketmq-namesrv:9876
            - name: MQTT_META_ADDR
              value: mqtt-meta-0.mqtt-meta:8081,mqtt-meta-1.mqtt-meta:8081,mqtt-meta-2.mqtt-meta:8081
            - name: MQTT_META_TIMEOUT_MS
              value: "60000"
            - name: MQTT_CLUSTER_SECRET
              valueFrom: {secretKeyRef: {name: rocketmq-mqtt, key: clusterSecret}}
            - name: MQTT_FRONT_LINK_PORT
              value: "7002"
            - name: MQTT_FRONT_SECRET
              valueFrom: {secretKeyRef: {name: rocketmq-mqtt, key: frontSecret}}
            # One event loop for each requested processor, so that their load tells how full the pod is.
            - name: MQTT_NETTY_WORKER_THREAD_NUM
              value: "2"
            - name: MQTT_USERNAME
              valueFrom: {secretKeyRef: {name: rocketmq-mqtt, key: username}}
            - name: MQTT_SECRET_KEY
              valueFrom: {secretKeyRef: {name: rocketmq-mqtt, key: secretKey}}
            # For the probes below. /metrics and /status require the token.
            - name: MQTT_EXPORTER_ADDRESS
              value: 0.0.0.0
            - name: MQTT_ADMIN_TOKEN
              valueFrom: {secretKeyRef: {name: rocketmq-mqtt, key: adminToken}}
            - name: MQTT_CLOSE_TIMEOUT_MS
              value: "30000"
            - name: MQTT_STOP_TIMEOUT
              value: "75"
            - name: MQTT_JAVA_OPTS
              value: -Xms1g -Xmx1g -XX:MaxDirectMemorySize=512m
          ports:
            - {name: mqtt, containerPort: 1883}
            - {name: peers, containerPort: 7001}
            - {name: fronts, containerPort: 7002}
            - {name: admin, containerPort: 9090}
          # The gateway opens this port after RocketMQ and the metadata have answered.
          startupProbe:
            httpGet: {path: /healthz, port: admin}
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet: {path: /healthz, port: admin}
            periodSeconds: 10
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            # An update must not stop the next pod before the fronts know this one, and DNS may cache for 30 s.
            initialDelaySeconds: 35
            periodSeconds: 2
          lifecycle:
            preStop:
              # Without fronts: until the service sends no new connections to this pod.
              exec: {command: ["sleep", "5"]}
          resources:
            requests: {cpu: "2", memory: 2Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: data, mountPath: /home/mqtt/data}
            - {name: logs, mountPath: /home/mqtt/logs}
      volumes:
        - name: data
          emptyDir: {}
        - name: logs
          emptyDir: {sizeLimit: 2Gi}
