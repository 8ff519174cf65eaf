# SPDX-License-Identifier: Apache-2.0
#
# Values for the tests, with each option of the chart.
nameServers: one:9876;two:9876
image: {repository: example/mqtt, tag: 2.0.0-1, pullSecrets: [registry]}
replicas: 5
config:
  mqttPort: off
  mqttWssPort: 8443
  mqttQuicPort: 14567
  amqpPort: 5672
  listeners: plant=tcp://0.0.0.0:1884?proxy=none,services=amqps://0.0.0.0:5673?client=none
  maxDelayedMessages: 2000000
  autoSubscribe: $(POD_NAME)/%c
  aclFile: /etc/mqtt/rules/acl.conf
  rocketmqAccessKey: gateway
secrets: {rocketmqSecretKey: only for this test}
tls: {secretName: devices}
service: {type: LoadBalancer, annotations: {example.org/kind: internal}}
storage: {size: 20Gi, className: fast}
front: {enabled: true, config: {proxyFrom: 10.0.0.0/28}}
autoscaler: {enabled: true}
networkPolicy:
  adminFrom:
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
monitoring: {enabled: true, labels: {release: prometheus}}
pods:
  oneMemberPerHost: true
  oneMemberPerZone: true
  labels: {example.org/team: devices}
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: example.org/spot, operator: DoesNotExist}]}]
  annotations: {example.org/team: devices}
  nodeSelector: {kubernetes.io/os: linux}
  tolerations: [{key: devices, operator: Exists}]
  volumes: [{name: rules, configMap: {name: rules}}]
  volumeMounts: [{name: rules, mountPath: /etc/mqtt/rules, readOnly: true}]
