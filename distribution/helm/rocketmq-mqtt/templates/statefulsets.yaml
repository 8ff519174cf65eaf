{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- range $role := include "mqtt.roles" . | splitList " " }}
{{- $set := printf "%s-%s" $.Release.Name $role }}
{{- $isMember := has $role (list "node" "meta") }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $set }}
  labels: {{- include "mqtt.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: {{ $set }}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $set }}
  labels: {{- include "mqtt.labels" $ | nindent 4 }}
spec:
  serviceName: {{ $set }}
  {{- if $isMember }}
  replicas: 3
  {{- else if eq $role "front" }}
  replicas: {{ $.Values.front.replicas }}
  {{- else if not $.Values.autoscaler.enabled }}
  replicas: {{ include "mqtt.plainGateways" $ }}
  {{- else }}
  {{- /* The number belongs to the autoscaler. Removing it from a running set would leave one pod. */}}
  {{- with lookup "apps/v1" "StatefulSet" $.Release.Namespace $set }}
  replicas: {{ .spec.replicas }}
  {{- end }}
  {{- end }}
  # No pod is ready before most members run, so all must start together. An upgrade still replaces one at a time.
  podManagementPolicy: Parallel
  {{- if eq $role "front" }}
  # A new image or setting takes effect when you delete a pod, so an upgrade of the gateways disconnects no device.
  updateStrategy: {type: OnDelete}
  {{- else }}
  minReadySeconds: 5
  {{- end }}
  selector: {matchLabels: {app: {{ $set }}}}
  template: {{- include "mqtt.pod" (dict "root" $ "role" $role) | nindent 4 }}
  {{- if $isMember }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ $.Values.storage.size }}}}
  {{- end }}
{{- end }}
