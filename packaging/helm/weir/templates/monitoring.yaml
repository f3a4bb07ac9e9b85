{{- $labels := merge (include "weir.labels" . | fromYaml) .Values.monitoring.labels }}
{{- if .Values.monitoring.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "weir.selector" . | nindent 6 }}
  podTargetLabels: [standby]
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      relabelings: # the labels that the alerts use
        - {targetLabel: job, replacement: weir}
        - {targetLabel: network, replacement: {{ .Values.network | quote }}}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  {{- .Files.Get "alerts.yml" | replace "docs/operations/runbooks.md" .Values.monitoring.runbookUrl | nindent 2 }}
{{- end }}
