{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- /* Refuses values that do not fit together, or that would harm a running installation. It renders nothing. */}}
{{- $name := .Release.Name }}
{{- $faults := list }}

{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$" $name) }}
  {{- $faults = append $faults (printf "release name: %s (expected: at most 40 letters, digits or -, beginning with a letter)" $name) }}
{{- end }}
{{- if not (or .Values.nameServers .Values.config.storeClass) }}
  {{- $faults = append $faults "nameServers: not set (expected: your RocketMQ name servers, such as --set nameServers=rocketmq-namesrv:9876)" }}
{{- end }}
{{- if and (not .Values.members.separate) (lt (int .Values.replicas) 3) }}
  {{- $faults = append $faults (printf "replicas: %v (expected: at least 3, because three gateways contain the members)" .Values.replicas) }}
{{- end }}
{{- if and .Values.members.imageTag (not .Values.members.separate) }}
  {{- $faults = append $faults "members.imageTag: set (expected: only with members.separate=true)" }}
{{- end }}
{{- if and .Values.secrets .Values.existingSecret }}
  {{- $faults = append $faults "secrets: set together with existingSecret (expected: these keys in that secret)" }}
{{- end }}
{{- if .Values.autoscaler.enabled }}
  {{- if not .Values.front.enabled }}
    {{- $faults = append $faults "autoscaler.enabled: true (expected: with front.enabled=true, because only fronts move devices to new gateways)" }}
  {{- end }}
  {{- if eq (include "mqtt.plainGateways" .) "0" }}
    {{- $faults = append $faults "replicas: 3 (expected: at least 4 with the autoscaler, which scales only gateways without a member)" }}
  {{- end }}
  {{- if lt (int .Values.autoscaler.maxReplicas) (int .Values.replicas) }}
    {{- $faults = append $faults (printf "autoscaler.maxReplicas: %v (expected: at least replicas, %v)" .Values.autoscaler.maxReplicas .Values.replicas) }}
  {{- end }}
{{- end }}

{{- $known := .Files.Get "keys.yaml" | fromYaml }}
{{- $managed := list "metaAddr" "clusterNodes" "selfAddress" "membersAddress" "nodeName" "peerAddress" "csRpcPort" "frontName" "frontGateways" "frontLinkPort"
  "exporterAddress" "exporterPort" "metaExporterAddress" "metaExporterPort" "frontExporterPort" "metaDirectory" "nodeDirectory" }}
{{- range $place, $keys := dict "config" .Values.config "front.config" .Values.front.config }}
  {{- range $key, $_ := $keys }}
    {{- if not (hasKey $known $key) }}
      {{- $faults = append $faults (printf "%s.%s: unknown key (expected: a key of docs/reference/configuration.md)" $place $key) }}
    {{- else if eq $key "NAMESRV_ADDR" }}
      {{- $faults = append $faults (printf "%s.%s: set (expected: nameServers)" $place $key) }}
    {{- else if or (eq (get $known $key) "secret") (eq $key "username") }}
      {{- $faults = append $faults (printf "%s.%s: belongs in the secret (expected: secrets.%s, or a key of existingSecret)" $place $key $key) }}
    {{- else if has $key $managed }}
      {{- $faults = append $faults (printf "%s.%s: set (expected: not set, because the chart sets it)" $place $key) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- range $key, $value := .Values.secrets }}
  {{- if not (or (eq (get $known $key) "secret") (eq $key "username")) }}
    {{- $faults = append $faults (printf "secrets.%s: unknown key (expected: username, or a key with a secret, such as rocketmqSecretKey)" $key) }}
  {{- else if and (eq $key "clusterSecret") (not $.Values.members.separate) (lt (len $value) 32) }}
    {{- $faults = append $faults "secrets.clusterSecret: too short (expected: at least 32 characters)" }}
  {{- else if and (has $key (list "clusterSecret" "frontSecret" "adminToken")) (lt (len $value) 16) }}
    {{- $faults = append $faults (printf "secrets.%s: too short (expected: at least 16 characters)" $key) }}
  {{- end }}
{{- end }}

{{- /* The remaining checks ask the API server, so "helm template" skips them. */}}
{{- $own := printf "data-%s-%s-0" $name (include "mqtt.memberRole" .) }}
{{- $other := printf "data-%s-%s-0" $name (ternary "node" "meta" .Values.members.separate) }}
{{- if and (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $other) (not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $own)) }}
  {{- $faults = append $faults (printf "members.separate: %v would start with empty metadata, but the volume %s exists (expected: %v)" .Values.members.separate $other (not .Values.members.separate)) }}
{{- end }}
{{- /* Under the policy Parallel, a rollout stops the highest pod even if a lower one is down. */}}
{{- /* The override names one revision, because later upgrades reuse the values. */}}
{{- $set := printf "%s-%s" $name (include "mqtt.memberRole" .) }}
{{- if and (lookup "apps/v1" "StatefulSet" .Release.Namespace $set) (ne (int .Values.members.repairRevision) (int .Release.Revision)) }}
  {{- $down := list }}
  {{- range $number := until 3 }}
    {{- $pod := lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $set $number) }}
    {{- $isReady := false }}
    {{- range dig "status" "conditions" list $pod }}
      {{- if and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp) }}{{ $isReady = true }}{{ end }}
    {{- end }}
    {{- if not $isReady }}{{ $down = append $down (printf "%s-%d" $set $number) }}{{ end }}
  {{- end }}
  {{- if $down }}
    {{- $faults = append $faults (printf "%s: not ready, so an upgrade could stop the majority of the members (expected: three ready pods, or --set members.repairRevision=%v if this upgrade repairs them)" (join ", " $down) .Release.Revision) }}
  {{- end }}
{{- end }}
{{- if .Values.members.separate }}
  {{- $release := "^[0-9]+\\.[0-9]+\\.[0-9]+" }}
  {{- $members := regexFind $release (include "mqtt.memberTag" .) }}
  {{- $gateways := list (include "mqtt.tag" .) }}
  {{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-gateway" $name) }}
    {{- $gateways = append $gateways ((first .spec.template.spec.containers).image | splitList "@" | first | splitList ":" | last) }}
  {{- end }}
  {{- range uniq $gateways }}
    {{- if and $members (regexFind $release .) (semverCompare (printf ">%s" $members) (regexFind $release .)) }}
      {{- $faults = append $faults (printf "members of %s would run beside gateways of %s (expected: go back with the gateways first, by members.imageTag=%s)" $members . .) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if $faults }}{{ fail (printf "\n%s" (join "\n" $faults)) }}{{ end }}
