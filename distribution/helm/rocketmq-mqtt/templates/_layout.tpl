{{/* SPDX-License-Identifier: Apache-2.0 */}}
{{/*
A role is the end of the name of a stateful set: node (a gateway with a member), meta (a separate member), gateway (a plain
gateway) or front. Names, selectors and volume claims must stay as they are, because existing volumes depend on them.
*/}}

{{- define "mqtt.memberRole" -}}
{{ ternary "meta" "node" .Values.members.separate }}
{{- end }}

{{- define "mqtt.plainGateways" -}}
{{ sub .Values.replicas (ternary 0 3 .Values.members.separate) }}
{{- end }}

{{/* The roles of this release, separated by blanks. */}}
{{- define "mqtt.roles" -}}
{{ include "mqtt.memberRole" . }}
{{- if ne (include "mqtt.plainGateways" .) "0" }} gateway{{ end }}
{{- if .Values.front.enabled }} front{{ end }}
{{- end }}

{{/* The names of the members, each formatted with "format". */}}
{{- define "mqtt.members" -}}
{{- $set := printf "%s-%s" .root.Release.Name (include "mqtt.memberRole" .root) }}
{{- $all := list }}
{{- range until 3 }}{{ $all = append $all (printf $.format (printf "%s-%d.%s" $set . $set)) }}{{ end }}
{{- join .separator $all }}
{{- end }}

{{/* The label of all pods with a gateway. */}}
{{- define "mqtt.gateways" -}}
{{ ternary "app" "gateway-of" .Values.members.separate }}: {{ printf (ternary "%s-gateway" "%s" .Values.members.separate) .Release.Name | quote }}
{{- end }}

{{- define "mqtt.labels" -}}
app.kubernetes.io/name: rocketmq-mqtt
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- define "mqtt.tag" -}}
{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "mqtt.memberTag" -}}
{{ .Values.members.imageTag | default (include "mqtt.tag" .) }}
{{- end }}

{{- define "mqtt.adminPort" -}}
{{ get (dict "node" 9090 "gateway" 9090 "meta" 9091 "front" 9092) . }}
{{- end }}
