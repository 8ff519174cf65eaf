{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- if not .Values.existingSecret }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "mqtt.secretName" . }}
  labels: {{- include "mqtt.labels" . | nindent 4 }}
  annotations:
    # It outlives the release, as the volumes do: the passwords of the devices depend on it.
    helm.sh/resource-policy: keep
type: Opaque
data: {{- include "mqtt.secretData" . | fromJson | toYaml | nindent 2 }}
{{- end }}
