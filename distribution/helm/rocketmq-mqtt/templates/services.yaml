{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- $name := .Release.Name }}
{{- $members := printf "%s-%s" $name (include "mqtt.memberRole" .) }}
{{- $hasFronts := .Values.front.enabled }}
# Where devices connect.
apiVersion: v1
kind: Service
metadata:
  name: {{ quote $name }}
  labels: {{- include "mqtt.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  externalTrafficPolicy: {{ .Values.service.externalTrafficPolicy }}
  {{- end }}
  selector: { {{- ternary (printf "app: %s-front" $name) (include "mqtt.gateways" .) $hasFronts }}}
  ports:
    {{- range (include "mqtt.listeners" (dict "root" . "role" (ternary "front" "gateway" $hasFronts)) | fromJson).mqtt }}
    - {name: {{ .name }}, port: {{ .port }}, targetPort: {{ .name }}, protocol: {{ .protocol }}}
    {{- end }}
---
# The console and the REST API, and AMQP for backend services.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-internal
  labels: {{- include "mqtt.labels" . | nindent 4 }}
spec:
  selector: { {{- include "mqtt.gateways" . }}}
  ports:
    - {name: admin, port: 9090, targetPort: admin}
    {{- range (include "mqtt.listeners" (dict "root" . "role" "gateway") | fromJson).amqp }}
    - {name: {{ .name }}, port: {{ .port }}, targetPort: {{ .name }}}
    {{- end }}
---
# Members must find each other before they have a leader and become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $members }}
  labels: {{- include "mqtt.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ $members }}}
  ports:
    - {name: raft, port: 8081}
---
# Fronts find the gateways by this name. It includes pods that start or stop, because a gateway itself tells the fronts
# whether it is ready. Gateways find each other through the metadata.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-gateway
  labels: {{- include "mqtt.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { {{- include "mqtt.gateways" . }}}
  ports:
    - {name: peers, port: 7001}
    - {name: fronts, port: 7002}
{{- if $hasFronts }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-front
  labels: {{- include "mqtt.labels" . | nindent 4 }}
spec:
  clusterIP: None
  selector: {app: {{ $name }}-front}
  ports:
    - {name: admin, port: 9092}
{{- end }}
