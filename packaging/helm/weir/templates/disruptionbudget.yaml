{{- if .Values.disruptionBudget.minAvailable }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "weir.labels" . | nindent 4 }}
spec:
  minAvailable: {{ .Values.disruptionBudget.minAvailable }}
  unhealthyPodEvictionPolicy: AlwaysAllow # a broken pod must not block a drain
  selector:
    matchLabels: {{- include "weir.siblings" . | nindent 6 }}
{{- end }}
