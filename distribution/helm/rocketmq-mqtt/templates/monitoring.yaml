{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- if .Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ quote .Release.Name }}
  labels: {{- merge (include "mqtt.labels" . | fromYaml) .Values.monitoring.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "mqtt.labels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      scheme: {{ include "mqtt.scheme" . }}
      interval: {{ .Values.monitoring.interval }}
      authorization:
        credentials: {name: {{ include "mqtt.secretName" . | quote }}, key: adminToken}
      {{- with .Values.monitoring.tlsConfig }}
      tlsConfig: {{- toYaml . | nindent 8 }}
      {{- end }}
      # The alerts expect jobs that begin with "mqtt": mqtt-gateway, mqtt-meta and mqtt-front.
      relabelings:
        - {sourceLabels: [__meta_kubernetes_pod_container_name], targetLabel: job, replacement: mqtt-$1}
        - {sourceLabels: [job], regex: mqtt-member, targetLabel: job, replacement: mqtt-meta}
        # A pod keeps its name, but not its address.
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
{{- end }}
