{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "weir.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "weir.selector" . | nindent 6 }}
  policyTypes: [Ingress{{ if .Values.networkPolicy.egress }}, Egress{{ end }}]
  {{- with .Values.networkPolicy.egress }}
  egress: {{- toYaml . | nindent 4 }}
  {{- end }}
  ingress:
    {{- range $name, $ports := set (include "weir.ports" . | fromYaml) "monitoring" (list (dict "port" 9349)) }}
    {{- $admits := index $.Values $name }}
    {{- /* A rule without sources would admit everyone. */}}
    {{- if or $admits.from $admits.sourceRanges (eq $name "peers") }}
    - ports:
        {{- range $ports }}
        - {port: {{ .port }}, protocol: {{ .protocol | default "TCP" }}}
        {{- end }}
      from:
        {{- if eq $name "peers" }}
        - podSelector:
            matchLabels: {weir-network: {{ $.Values.network | quote }}}
        {{- end }}
        {{- range $admits.from }}
        - {{ toJson . }}
        {{- end }}
        {{- range $admits.sourceRanges }}
        - ipBlock: {cidr: {{ quote . }}}
        {{- end }}
    {{- end }}
    {{- end }}
{{- end }}
