{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- if .Values.networkPolicy.enabled }}
{{- $name := .Release.Name }}
{{- $cluster := printf "{podSelector: {matchExpressions: [{key: app, operator: In, values: [%s-%s, %s-gateway]}]}}" $name (include "mqtt.memberRole" .) $name }}
{{- range $role := include "mqtt.roles" . | splitList " " }}
{{- $isGateway := has $role (list "node" "gateway") }}
{{- $listeners := include "mqtt.listeners" (dict "root" $ "role" $role) | fromJson }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-{{ $role }}
  labels: {{- include "mqtt.labels" $ | nindent 4 }}
spec:
  podSelector: {matchLabels: {app: {{ $name }}-{{ $role }}}}
  policyTypes: [Ingress]
  ingress:
    {{- with concat $listeners.mqtt $listeners.amqp }}
    - ports:
        {{- range . }}
        - {port: {{ .port }}, protocol: {{ .protocol }}}
        {{- end }}
    {{- end }}
    {{- if ne $role "front" }}
    - from:
        - {{ $cluster }}
      ports:
        {{- if ne $role "gateway" }}
        - {port: 8081}
        {{- end }}
        {{- if $isGateway }}
        - {port: 7001}
        {{- end }}
    {{- end }}
    {{- if and $isGateway $.Values.front.enabled }}
    - from:
        - podSelector: {matchLabels: {app: {{ $name }}-front}}
      ports:
        - {port: 7002}
    {{- end }}
    - ports:
        - {port: {{ include "mqtt.adminPort" $role }}}
      {{- with $.Values.networkPolicy.adminFrom }}
      from:
        - {{ $cluster }}
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
