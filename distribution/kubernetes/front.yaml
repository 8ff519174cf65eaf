# SPDX-License-Identifier: Apache-2.0
#
# The fronts hold the connections of the devices. A front that stops disconnects its clients, so their number is fixed.
apiVersion: v1
kind: Service
metadata:
  name: mqtt-front
  labels: {app: mqtt-front}
spec:
  clusterIP: None
  selector: {app: mqtt-front}
  ports:
    - {name: admin, port: 9092}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mqtt-front
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: mqtt-front}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mqtt-front
spec:
  serviceName: mqtt-front
  replicas: 2
  podManagementPolicy: Parallel
  # A new image or setting takes effect when you delete a pod, so an upgrade of the gateways disconnects no device.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: mqtt-front}
  template:
    metadata:
      labels: {app: mqtt-front}
      annotations:
        # Otherwise a front could be evicted to save a node when gateways are removed.
        cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
    spec:
      enableServiceLinks: false
      # Longer than preStop (5 s) and MQTT_STOP_TIMEOUT together.
      terminationGracePeriodSeconds: 45
      securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: mqtt-front}
      containers:
        - name: front
          image: rocketmq-mqtt:2.0.0
          command: ["/opt/rocketmq-mqtt/bin/front.sh"]
          args: ["start", "--foreground"]
          env:
            - name: MQTT_FRONT_GATEWAYS
              value: mqtt-gateway:7002
            - name: MQTT_FRONT_SECRET
              valueFrom: {secretKeyRef: {name: rocketmq-mqtt, key: frontSecret}}
            # For the probes below. /metrics and /status require the token.
            - name: MQTT_EXPORTER_ADDRESS
              value: 0.0.0.0
            - name: MQTT_ADMIN_TOKEN
              valueFrom: {secretKeyRef: {name: rocketmq-mqtt, key: adminToken}}
            # Each event loop has one link to each gateway, so all fronts together need as many as a gateway has.
            - name: MQTT_NETTY_WORKER_THREAD_NUM
              value: "2"
            - name: MQTT_CLOSE_TIMEOUT_MS
              value: "20000"
            - name: MQTT_STOP_TIMEOUT
              value: "30"
            - name: MQTT_FRONT_JAVA_OPTS
              value: -Xms512m -Xmx512m -XX:MaxDirectMemorySize=512m
          ports:
            - {name: mqtt, containerPort: 1883}
            - {name: admin, containerPort: 9092}
          startupProbe:
            httpGet: {path: /healthz, port: admin}
            periodSeconds: 2
            failureThreshold: 30
          # Patient, because a restart disconnects the clients.
          livenessProbe:
            httpGet: {path: /healthz, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A front stays ready while its clients wait for a restarting gateway.
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:
              # Until the service sends no new connections to this pod.
              exec: {command: ["sleep", "5"]}
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: logs, mountPath: /home/mqtt/logs}
      volumes:
        - name: logs
          emptyDir: {sizeLimit: 2Gi}
