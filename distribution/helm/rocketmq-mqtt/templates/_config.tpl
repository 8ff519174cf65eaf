{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* The keys that the values set for a role, as JSON with texts. */}}
{{- define "mqtt.config" -}}
{{- $values := .root.Values }}
{{- $layers := list $values.config }}
{{- if eq .role "front" }}{{ $layers = append $layers $values.front.config }}{{ end }}
{{- $keys := dict }}
{{- if and $values.tls.secretName (ne .role "meta") }}
  {{- $keys = dict "mqttTlsPort" "8883" "tlsCertificate" "/etc/mqtt/tls/tls.crt" "tlsKey" "/etc/mqtt/tls/tls.key" }}
{{- end }}
{{- range $layers }}
  {{- range $key, $value := . }}
    {{- if kindIs "float64" $value }}
      {{- $_ := set $keys $key (int64 $value | toString) }}{{/* otherwise 1e+06 */}}
    {{- else if and (hasSuffix "Port" $key) (eq (toString $value) "false") }}
      {{- $_ := set $keys $key "off" }}{{/* YAML reads off as false */}}
    {{- else if and (not (kindIs "invalid" $value)) (toString $value) }}
      {{- $_ := set $keys $key (toString $value) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and $values.front.enabled (has .role (list "node" "gateway")) }}
  {{- /* Devices connect only to fronts. Gateways that know this report when no front runs. */}}
  {{- $keys = omit $keys "mqttTlsPort" "mqttWsPort" "mqttWssPort" "mqttQuicPort" }}
  {{- $_ := set $keys "mqttPort" "off" }}
  {{- with $keys.listeners }}{{ $_ := set $keys "listeners" (regexFindAll "[^,=]+=\\s*amqps?://[^,]+" . -1 | join ",") }}{{ end }}
{{- end }}
{{- toJson $keys }}
{{- end }}

{{/* The ports for clients of a role, as JSON with the lists "mqtt" and "amqp". */}}
{{- define "mqtt.listeners" -}}
{{- $keys := merge (include "mqtt.config" . | fromJson) (dict "mqttPort" "1883") }}
{{- $ports := dict "mqtt" list "amqp" list }}
{{- $found := list }}
{{- range $key, $name := dict "mqttPort" "mqtt" "mqttTlsPort" "mqtts" "mqttWsPort" "ws" "mqttWssPort" "wss" "mqttQuicPort" "quic" "amqpPort" "amqp" "amqpTlsPort" "amqps" }}
  {{- $port := get $keys $key | default "off" }}
  {{- if ne $port "off" }}{{ $found = append $found (dict "key" $key "name" $name "port" $port) }}{{ end }}
{{- end }}
{{- range regexFindAll "=\\s*[a-z]+://[^,?]+:[0-9]+" (get $keys "listeners") -1 }}
  {{- $port := regexFind "[0-9]+$" . }}
  {{- $found = append $found (dict "key" "listeners" "name" (printf "%s-%s" (regexFind "[a-z]+" .) $port) "port" $port) }}
{{- end }}
{{- range $found }}
  {{- if or (lt (atoi .port) 1) (gt (atoi .port) 65535) }}
    {{- fail (printf "config.%s: %s (expected: a port from 1 to 65535, or off)" .key .port) }}
  {{- end }}
  {{- if and (regexMatch "^(mqtts|tls|wss|quic|amqps)$" .name) (not $keys.tlsCertificate) (ne $.role "meta") }}
    {{- fail (printf "config.%s: there is no certificate (expected: tls.secretName)" .key) }}
  {{- end }}
  {{- $kind := ternary "amqp" "mqtt" (hasPrefix "amqp" .name) }}
  {{- $port := dict "name" .name "port" .port "protocol" (ternary "UDP" "TCP" (hasPrefix "quic" .name)) }}
  {{- $_ := set $ports $kind (append (get $ports $kind) $port) }}
{{- end }}
{{- if and (not $ports.mqtt) (ne .role "meta") (eq .root.Values.front.enabled (eq .role "front")) }}
  {{- fail "config.mqttPort: off (expected: at least one port for MQTT)" }}
{{- end }}
{{- if has .role (list "front" "meta") }}{{ $_ := set $ports "amqp" list }}{{ end }}
{{- if eq .role "meta" }}{{ $_ := set $ports "mqtt" list }}{{ end }}
{{- toJson $ports }}
{{- end }}

{{- define "mqtt.variable" -}}
MQTT_{{ regexReplaceAll "([a-z0-9])([A-Z])" . "${1}_${2}" | upper }}
{{- end }}

{{- define "mqtt.scheme" -}}
{{ ternary "https" "http" (eq (toString .Values.config.adminTls) "true") }}
{{- end }}

{{/* Seconds until the script kills a stopping process. Clients of fronts move slowly, so that none pauses for long. */}}
{{- define "mqtt.stopSeconds" -}}
{{- $close := get (include "mqtt.config" . | fromJson) "closeTimeoutMs" | default "10000" | atoi }}
{{- $moves := ternary 590 45 .root.Values.front.enabled }}
{{- ternary 55 (add (div $close 1000) (ternary 10 $moves (eq .role "front"))) (eq .role "meta") }}
{{- end }}

{{- define "mqtt.secretName" -}}
{{ .Values.existingSecret | default (printf "%s-secrets" .Release.Name) }}
{{- end }}

{{/* The data of the chart's secret, as JSON. The values keep it, so that all templates see the same random texts. */}}
{{- define "mqtt.secretData" -}}
{{- if not .Values.secretData }}
  {{- $data := dict "username" (b64enc "devices") }}
  {{- range list "clusterSecret" "frontSecret" "adminToken" "secretKey" }}
    {{- $_ := set $data . (randAlphaNum 48 | b64enc) }}
  {{- end }}
  {{- range $key, $value := (lookup "v1" "Secret" .Release.Namespace (include "mqtt.secretName" .)).data }}
    {{- /* Only the values hold the other keys, so that a secret which was removed there ends. */}}
    {{- if hasKey $data $key }}{{ $_ := set $data $key $value }}{{ end }}
  {{- end }}
  {{- range $key, $value := .Values.secrets }}{{ $_ := set $data $key (b64enc $value) }}{{ end }}
  {{- $_ := set .Values "secretData" $data }}
{{- end }}
{{- toJson .Values.secretData }}
{{- end }}

{{/* The environment of a role. */}}
{{- define "mqtt.environment" -}}
{{- $root := .root }}
{{- $values := $root.Values }}
{{- $name := $root.Release.Name }}
{{- $members := include "mqtt.members" (dict "root" $root "format" "%s:8081" "separator" ",") }}
{{- $own := dict }}
{{- $secrets := list "adminToken" }}
{{- $optional := list }}
{{- $fields := dict }}
{{- if eq .role "meta" }}
  {{- $fields = dict "POD_NAME" "metadata.name" }}
  {{- $own = dict "membersAddress" $members "metaExporterAddress" "0.0.0.0" "metaJavaOpts" $values.members.javaOptions }}
  {{- $secrets = append $secrets "clusterSecret" }}
  {{- if or $values.existingSecret (hasKey (include "mqtt.secretData" $root | fromJson) "otherClusterSecret") }}
    {{- $optional = list "otherClusterSecret" }}
  {{- end }}
{{- else if eq .role "front" }}
  {{- $own = dict "frontGateways" (printf "%s-gateway:7002" $name) "exporterAddress" "0.0.0.0" "frontJavaOpts" $values.front.javaOptions }}
  {{- $secrets = append $secrets "frontSecret" }}
{{- else }}
  {{- $fields = dict "POD_NAME" "metadata.name" "MQTT_NODE_NAME" "metadata.name" "MQTT_PEER_ADDRESS" "status.podIP" }}
  {{- $own = dict "NAMESRV_ADDR" $values.nameServers "exporterAddress" "0.0.0.0" "javaOpts" $values.gateway.javaOptions }}
  {{- $_ := set $own (ternary "metaAddr" "clusterNodes" $values.members.separate) $members }}
  {{- $secrets = append $secrets "clusterSecret" }}
  {{- if $values.front.enabled }}
    {{- $_ := set $own "frontLinkPort" "7002" }}
    {{- $secrets = append $secrets "frontSecret" }}
  {{- end }}
  {{- range $key, $kind := $root.Files.Get "keys.yaml" | fromYaml }}
    {{- if and (or (eq $kind "secret") (eq $key "username")) (not (has $key (list "adminToken" "clusterSecret" "frontSecret"))) }}
      {{- $optional = append $optional $key }}
    {{- end }}
  {{- end }}
  {{- if not $values.existingSecret }}
    {{- /* A secret that outlived an earlier installation can have more keys than the values. */}}
    {{- $optional = omit (include "mqtt.secretData" $root | fromJson) "adminToken" "clusterSecret" "frontSecret" | keys | sortAlpha }}
  {{- end }}
{{- end }}
{{- $_ := set $own "stopTimeout" (include "mqtt.stopSeconds" .) }}
{{- range $variable, $field := $fields }}
- name: {{ $variable }}
  valueFrom: {fieldRef: {fieldPath: {{ $field }}}}
{{- end }}
{{- if or (eq .role "meta") (and (ne .role "front") (not $values.members.separate)) }}
- {name: MQTT_SELF_ADDRESS, value: "$(POD_NAME).{{ $name }}-{{ .role }}:8081"}
{{- end }}
{{- /* Kubernetes would expand $(NAME), and reads $$ as $. */}}
{{- range $key, $value := merge $own (include "mqtt.config" . | fromJson) }}
- {name: {{ include "mqtt.variable" $key }}, value: {{ replace "$" "$$" $value | toJson }}}
{{- end }}
{{- range concat $secrets $optional }}
- name: {{ include "mqtt.variable" . }}
  valueFrom: {secretKeyRef: {name: {{ include "mqtt.secretName" $root | quote }}, key: {{ . }}{{ if has . $optional }}, optional: true{{ end }}}}
{{- end }}
{{- end }}
