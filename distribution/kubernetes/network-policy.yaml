# SPDX-License-Identifier: Apache-2.0
#
# Which pods can reach which ports. Without metaTls, every program that reaches port 8081 can change the metadata.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: mqtt-meta
spec:
  podSelector:
    matchLabels: {app: mqtt-meta}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: mqtt-meta}
        - podSelector:
            matchLabels: {app: mqtt-gateway}
      ports:
        - {port: 8081}
    # Monitoring pages and probes: allow only your monitoring and the nodes.
    - ports:
        - {port: 9091}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: mqtt-gateway
spec:
  podSelector:
    matchLabels: {app: mqtt-gateway}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: 1883}
    - from:
        - podSelector:
            matchLabels: {app: mqtt-gateway}
      ports:
        - {port: 7001}
    - from:
        - podSelector:
            matchLabels: {app: mqtt-front}
      ports:
        - {port: 7002}
    # Monitoring pages and probes: allow only your monitoring and the nodes.
    - ports:
        - {port: 9090}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: mqtt-front
spec:
  podSelector:
    matchLabels: {app: mqtt-front}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: 1883}
    # Monitoring pages and probes: allow only your monitoring and the nodes.
    - ports:
        - {port: 9092}
