# SPDX-License-Identifier: Apache-2.0
#
# The values of kubernetes/three-nodes.
nameServers: rocketmq-namesrv:9876
existingSecret: rocketmq-mqtt
service: {type: LoadBalancer}
