{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* What the containers of a pod have in common. */}}
{{- define "mqtt.container" -}}
{{- $values := .root.Values -}}
image: {{ printf "%s:%s" $values.image.repository (include (ternary "mqtt.memberTag" "mqtt.tag" (eq .role "meta")) .root) | quote }}
imagePullPolicy: {{ $values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- $part := get (dict "node" $values.gateway "gateway" $values.gateway "meta" $values.members "front" $values.front) .role }}
resources: {{- toYaml $part.resources | nindent 2 }}
{{- end }}

{{/* Volumes with the files that keys name. */}}
{{- define "mqtt.fileMounts" -}}
{{- if .root.Values.tls.secretName }}
- {name: tls, mountPath: /etc/mqtt/tls, readOnly: true}
{{- end }}
{{- with .root.Values.pods.volumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "mqtt.pod" -}}
{{- $root := .root }}
{{- $values := $root.Values }}
{{- $set := printf "%s-%s" $root.Release.Name .role }}
{{- $isMember := has .role (list "node" "meta") }}
{{- $isGateway := has .role (list "node" "gateway") }}
{{- $scheme := include "mqtt.scheme" $root }}
{{- $annotations := deepCopy $values.pods.annotations }}
{{- if not $values.existingSecret }}
  {{- $_ := set $annotations "checksum/secrets" (include "mqtt.secretData" $root | sha256sum) }}
{{- end }}
{{- if eq .role "front" }}
  {{- /* Otherwise a front could be evicted to save a host when gateways are removed. */}}
  {{- $_ := set $annotations "cluster-autoscaler.kubernetes.io/safe-to-evict" "false" }}
{{- end -}}
metadata:
  labels:
    app: {{ $set }}
    {{- if and $isGateway (not $values.members.separate) }}{{ include "mqtt.gateways" $root | nindent 4 }}{{ end }}
    {{- include "mqtt.labels" $root | nindent 4 }}
    {{- with $values.pods.labels }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- with $annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  enableServiceLinks: false
  automountServiceAccountToken: false
  # Longer than preStop and MQTT_STOP_TIMEOUT together.
  terminationGracePeriodSeconds: {{ add (include "mqtt.stopSeconds" .) 15 }}
  {{- /* Without OnRootMismatch, each start would walk through all files of the volume. */}}
  {{- $security := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") "fsGroupChangePolicy" "OnRootMismatch" }}
  securityContext: {{- mergeOverwrite $security $values.pods.securityContext | toYaml | nindent 4 }}
  {{- with $values.image.pullSecrets }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ quote . }}
    {{- end }}
  {{- end }}
  {{- range $field := list "nodeSelector" "tolerations" "priorityClassName" }}
  {{- with get $values.pods $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  {{- $apart := list }}
  {{- if and $isMember $values.pods.oneMemberPerHost }}{{ $apart = append $apart "kubernetes.io/hostname" }}{{ end }}
  {{- if and $isMember $values.pods.oneMemberPerZone }}{{ $apart = append $apart "topology.kubernetes.io/zone" }}{{ end }}
  affinity:
    {{- with $values.pods.nodeAffinity }}
    nodeAffinity: {{ toJson . }}
    {{- end }}
    podAntiAffinity:
      {{- with $apart }}
      requiredDuringSchedulingIgnoredDuringExecution:
        {{- range . }}
        - topologyKey: {{ . }}
          labelSelector: {matchLabels: {app: {{ $set }}}}
        {{- end }}
      {{- end }}
      {{- /* A second spread constraint would switch off the first on hosts without a zone. */}}
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: topology.kubernetes.io/zone
            labelSelector: {matchLabels: {app: {{ $set }}}}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector: {matchLabels: {app: {{ $set }}}}
  {{- if ne .role "front" }}
  initContainers:
    # The volume "run" hides the image's archive of classes, with which Java starts faster.
    - name: classes
      {{- include "mqtt.container" . | nindent 6 }}
      command: [sh, -c, '[ ! -d /home/mqtt/run ] || cp -Rf /home/mqtt/run/. /mnt/']
      volumeMounts:
        - {name: run, mountPath: /mnt}
    {{- if eq .role "gateway" }}
    # A gateway must not be newer than a member, so it waits until an upgrade has reached all members.
    - name: members-first
      {{- include "mqtt.container" . | nindent 6 }}
      command:
        - sh
        - -c
        - |
          trap 'exit 143' TERM
          until java -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xmx64m -Dlogback.configurationFile=logback-check.xml \
              -cp '/opt/rocketmq-mqtt/lib/*' org.apache.rocketmq.mqtt.launcher.MembersFirstMain "$@"; do
              sleep 3
          done
        - members-first
      {{- $format := printf "%s://%%s:%s/status" $scheme (include "mqtt.adminPort" (include "mqtt.memberRole" $root)) }}
      args:
        - {{ include "mqtt.members" (dict "root" $root "format" $format "separator" "\n        - ") }}
      env:
        - name: MQTT_ADMIN_TOKEN
          valueFrom: {secretKeyRef: {name: {{ include "mqtt.secretName" $root | quote }}, key: adminToken}}
        {{- if eq $scheme "https" }}
        - {name: MQTT_ADMIN_TLS, value: "true"}
        - {name: MQTT_ADMIN_TLS_CERTIFICATE, value: {{ quote $values.config.adminTlsCertificate }}}
      volumeMounts: {{- include "mqtt.fileMounts" . | trim | nindent 8 }}
        {{- end }}
    {{- end }}
  {{- end }}
  containers:
    - name: {{ get (dict "meta" "member" "front" "front") .role | default "gateway" }}
      {{- include "mqtt.container" . | nindent 6 }}
      command: [/opt/rocketmq-mqtt/bin/{{ ternary "mqtt" .role $isGateway }}.sh]
      args: [start, --foreground]
      env: {{- include "mqtt.environment" . | trim | nindent 8 }}
      ports:
        {{- $listeners := include "mqtt.listeners" . | fromJson }}
        {{- range concat $listeners.mqtt $listeners.amqp }}
        - {name: {{ .name }}, containerPort: {{ .port }}, protocol: {{ .protocol }}}
        {{- end }}
        {{- if $isMember }}
        - {name: raft, containerPort: 8081}
        {{- end }}
        {{- if $isGateway }}
        - {name: peers, containerPort: 7001}
        {{- if $values.front.enabled }}
        - {name: fronts, containerPort: 7002}
        {{- end }}
        {{- end }}
        - {name: admin, containerPort: {{ include "mqtt.adminPort" .role }}}
      # Liveness does not depend on other pods, so pods that wait for each other are not restarted.
      startupProbe:
        httpGet: {path: /healthz, port: admin, scheme: {{ upper $scheme }}}
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 300
      livenessProbe:
        httpGet: {path: /healthz, port: admin, scheme: {{ upper $scheme }}}
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      readinessProbe:
        httpGet: {path: /readyz, port: admin, scheme: {{ upper $scheme }}}
        {{- if and $isGateway $values.front.enabled }}
        # An upgrade must not stop the next pod before the fronts know this one, and DNS may cache for 30 s.
        # It ignores minReadySeconds under the policy Parallel.
        initialDelaySeconds: 35
        {{- end }}
        periodSeconds: 2
        timeoutSeconds: 5
      {{- if ne .role "meta" }}
      lifecycle:
        # Until the service sends no new connections to this pod.
        preStop: {exec: {command: [sleep, "5"]}}
      {{- end }}
      volumeMounts:
        - {name: data, mountPath: /home/mqtt/data}
        - {name: logs, mountPath: /home/mqtt/logs}
        - {name: run, mountPath: /home/mqtt/run}
        - {name: tmp, mountPath: /tmp}
        {{- with include "mqtt.fileMounts" . | trim }}{{ nindent 8 . }}{{ end }}
  volumes:
    {{- if not $isMember }}
    - {name: data, emptyDir: {}}
    {{- end }}
    - {name: logs, emptyDir: {sizeLimit: 2Gi}}
    - {name: run, emptyDir: {}}
    - {name: tmp, emptyDir: {}}
    {{- with $values.tls.secretName }}
    - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 288}} # 0440
    {{- end }}
    {{- with $values.pods.volumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
