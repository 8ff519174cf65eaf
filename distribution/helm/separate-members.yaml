# SPDX-License-Identifier: Apache-2.0
#
# The values of kubernetes/separate-members: three members, two to ten gateways and two fronts.
nameServers: rocketmq-namesrv:9876
existingSecret: rocketmq-mqtt
service: {type: LoadBalancer}
replicas: 2
members: {separate: true}
front: {enabled: true}
autoscaler: {enabled: true}
gateway:
  resources:
    requests: {cpu: "2", memory: 2Gi}
    limits: {memory: 2Gi}
