# SPDX-License-Identifier: Apache-2.0
#
# Replace these values, or create the secret with "kubectl create secret generic rocketmq-mqtt --from-literal=...".
apiVersion: v1
kind: Secret
metadata:
  name: rocketmq-mqtt
type: Opaque
stringData:
  clusterSecret: change-me-to-a-long-random-text
  frontSecret: change-me-to-a-third-long-random-text
  adminToken: change-me-to-another-long-random-text
  username: change-me
  secretKey: change-me
