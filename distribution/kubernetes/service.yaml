# SPDX-License-Identifier: Apache-2.0
#
# Where devices connect. To run without fronts, select {app: mqtt-gateway} and leave out front.yaml and autoscaler.yaml.
apiVersion: v1
kind: Service
metadata:
  name: mqtt
  labels: {app: mqtt-front}
spec:
  type: LoadBalancer
  # With "Local", the pod sees the address of the device; with "Cluster", that of a node. If your load balancer opens new
  # connections, let it send the PROXY protocol header (for example with the annotation
  # service.beta.kubernetes.io/aws-load-balancer-proxy-protocol: "*"), and add its addresses as MQTT_PROXY_FROM to the pods.
  externalTrafficPolicy: Local
  selector: {app: mqtt-front}
  ports:
    - {name: mqtt, port: 1883, targetPort: mqtt}
