{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- if .Values.autoscaler.enabled }}
# Adds and removes gateways. It needs the Prometheus Adapter with the rules of monitoring/prometheus-adapter.yml, and
# keeps minReplicas without it.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}-gateway
  labels: {{- include "mqtt.labels" . | nindent 4 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: {{ .Release.Name }}-gateway}
  minReplicas: {{ include "mqtt.plainGateways" . }}
  maxReplicas: {{ sub .Values.autoscaler.maxReplicas (ternary 0 3 .Values.members.separate) }}
  metrics:
    # Messages begin to wait when the event loops are nearly always busy. Half leaves time to start a gateway.
    - type: Pods
      pods:
        metric: {name: mqtt_event_loop_utilization}
        target: {type: AverageValue, averageValue: {{ .Values.autoscaler.eventLoopUtilization }}}
    # Idle clients need only memory. A gateway must have room for those of another one that restarts.
    - type: Pods
      pods:
        metric: {name: mqtt_connections}
        target: {type: AverageValue, averageValue: {{ int64 .Values.autoscaler.connections | quote }}}
  behavior:
    scaleUp:
      stabilizationWindowSeconds: 30
      policies:
        - {type: Pods, value: 2, periodSeconds: 60}
    # One pod in a time longer than its grace period, so that connections do not move to a gateway that stops next.
    scaleDown:
      stabilizationWindowSeconds: 600
      policies:
        - {type: Pods, value: 1, periodSeconds: {{ add (include "mqtt.stopSeconds" (dict "root" . "role" "gateway")) 45 }}}
{{- end }}
