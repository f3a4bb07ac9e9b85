apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "weir.labels" . | nindent 4 }}
{{- if include "weir.isNode" . }}
{{- $listen := dict "pg" "0.0.0.0:9347" "http" "0.0.0.0:9348" "metrics" "0.0.0.0:9349" }}
{{- $consensus := dict "p2p" (dict "laddr" (printf "tcp://0.0.0.0:%v" .Values.peers.port)) }}
{{- if .Values.signer.enabled }}
{{- $_ := set $consensus "priv_validator_laddr" (printf "tcp://%s@0.0.0.0:%v" .Values.signer.identity .Values.signer.port) }}
{{- end }}
data:
  weir.toml: |
    {{- include "weir.toml" (mergeOverwrite (deepCopy .Values.settings) (dict "listen" $listen)) | trim | nindent 4 }}
  config.toml: |
    {{- include "weir.toml" (mergeOverwrite $consensus .Values.consensusSettings) | trim | nindent 4 }}
{{- else if eq .Values.role "gateway" }}
data:
  edge.toml: {{ .Values.gateway.config | quote }}
{{- end }}
