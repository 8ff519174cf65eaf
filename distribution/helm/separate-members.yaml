# SPDX-License-Identifier: Apache-2.0
#
# The values of kubernetes/separate-members: three members, two to ten gateways and two fronts. With the release name
# "mqtt", they also fit an installation from the manifests of a release before 2.0.0.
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
# An upgrade must not change the effect of the rules, or put a fleet into buckets. Remove these for a new installation.
config:
  aclCoversReading: null
  dropDeniedMessages: null
  maxRocksDbLightQueues: null
