{{/* Not empty for the roles that run weir start. */}}
{{- define "weir.isNode" -}}
{{- if has .Values.role (list "validator" "full") }}true{{ end -}}
{{- end }}

{{- define "weir.selector" -}}
app.kubernetes.io/name: weir
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Selects the pods of this role and network, in all releases. */}}
{{- define "weir.siblings" -}}
app.kubernetes.io/component: {{ .Values.role }}
weir-network: {{ .Values.network | quote }}
{{- end }}

{{- define "weir.labels" -}}
{{ include "weir.selector" . }}
{{ include "weir.siblings" . }}
{{- end }}

{{/* The ports of each Service, by its key in the values. */}}
{{- define "weir.ports" -}}
{{- if ne .Values.role "gateway" }}
clients: [{name: postgresql, port: 9347}, {name: api, port: 9348}]
{{- else if .Values.gateway.ports }}
clients: {{ toJson .Values.gateway.ports }}
{{- end }}
{{- if include "weir.isNode" . }}
peers: [{name: tcp-peers, port: {{ .Values.peers.port }}}, {name: api, port: 9348}]
{{- end }}
{{- if .Values.signer.enabled }}
signer: [{name: tcp-signer, port: {{ .Values.signer.port }}}]
{{- end }}
{{- end }}

{{/* A TOML document. Helm's toToml would write the integers of a values file as floats. */}}
{{- define "weir.toml" -}}
{{- range $key, $value := . }}
{{ toJson $key }} = {{ include "weir.tomlValue" $value }}
{{- end }}
{{- end }}

{{- define "weir.tomlValue" -}}
{{- $parts := list }}
{{- if kindIs "map" . }}
  {{- range $key, $value := . }}
    {{- if not (kindIs "invalid" $value) }}
      {{- $parts = append $parts (printf "%s = %s" (toJson $key) (include "weir.tomlValue" $value)) }}
    {{- end }}
  {{- end }}
  {{- printf "{%s}" (join ", " $parts) }}
{{- else if kindIs "slice" . }}
  {{- range . }}{{ $parts = append $parts (include "weir.tomlValue" .) }}{{ end }}
  {{- printf "[%s]" (join ", " $parts) }}
{{- else }}
  {{- toJson . }}
{{- end }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "weir.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
resources: {{ toJson .Values.resources }}
env: {{ toJson .Values.env }}
envFrom: {{ toJson .Values.envFrom }}
volumeMounts:
  - {name: data, mountPath: /var/lib/weir}
  - {name: tmp, mountPath: /tmp}
  - {name: settings, mountPath: /etc/weir/settings, readOnly: true}
  {{- range $i, $name := .Values.secretMounts }}
  - {name: secret-{{ $i }}, mountPath: /etc/weir/secrets/{{ $name }}, readOnly: true}
  {{- end }}
  {{- range .Values.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- end }}
