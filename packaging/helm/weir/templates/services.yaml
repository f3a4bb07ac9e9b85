{{- range $name, $ports := include "weir.ports" . | fromYaml }}
{{- $service := index $.Values $name }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}{{ if ne $name "clients" }}-{{ $name }}{{ end }}
  labels: {{- include "weir.labels" $ | nindent 4 }}
  annotations: {{ toJson $service.annotations }}
spec:
  type: {{ $service.type }}
  {{- if ne $name "clients" }}
  # Readiness needs blocks, and blocks need these connections.
  publishNotReadyAddresses: true
  {{- end }}
  {{- if ne $service.type "ClusterIP" }}
  externalTrafficPolicy: Local # keeps the source address for the network policy
  {{- end }}
  {{- if eq $service.type "LoadBalancer" }}
  loadBalancerSourceRanges: {{ toJson $service.sourceRanges }}
  {{- end }}
  selector: {{- include "weir.selector" $ | nindent 4 }}
  ports: {{- toYaml $ports | nindent 4 }}
---
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-pods
  labels: {{- include "weir.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # reads continue while the network has no quorum
  selector: {{- include "weir.selector" . | nindent 4 }}
  ports:
    - {name: metrics, port: 9349}
