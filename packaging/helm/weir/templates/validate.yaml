{{- $v := .Values }}
{{- if and (gt (int $v.replicas) 1) (ne $v.role "light") }}
  {{- fail "replicas must be 0 or 1, because the pods would share their keys: install another release instead" }}
{{- end }}
{{- if and (gt (int $v.replicas) 1) $v.persistence.existingClaim }}
  {{- fail "several replicas cannot share persistence.existingClaim" }}
{{- end }}
{{- if and (include "weir.isNode" .) (not (or $v.home.secret $v.home.chainId $v.persistence.existingClaim)) }}
  {{- fail "the node needs a home: set home.secret, home.chainId or persistence.existingClaim" }}
{{- end }}
{{- if and $v.home.chainId (or $v.home.secret (ne $v.role "validator")) }}
  {{- fail "home.chainId creates a new network: it needs role=validator, and no home.secret" }}
{{- end }}
{{- if and (eq $v.role "light") (not (and $v.light.trust $v.light.nodes)) }}
  {{- fail "a light node needs light.trust and light.nodes" }}
{{- end }}
{{- if and (eq $v.role "light") (ne $v.clients.type "ClusterIP") }}
  {{- fail "a light node without a token has neither authentication nor TLS: clients.type must be ClusterIP" }}
{{- end }}
{{- if and (eq $v.role "gateway") (not $v.gateway.config) }}
  {{- fail "a gateway needs its configuration: add --set-file gateway.config=edge.toml" }}
{{- end }}
{{- if and $v.signer.enabled (ne $v.role "validator") }}
  {{- fail "signer.enabled needs role=validator" }}
{{- end }}
{{- if and $v.signer.enabled (not (or $v.signer.from $v.signer.sourceRanges)) }}
  {{- fail "name the signer in signer.from or signer.sourceRanges" }}
{{- end }}
{{- if and $v.signer.enabled (not $v.signer.identity) }}
  {{- fail "set signer.identity to what weir keys public prints for the signer's identity key" }}
{{- end }}
{{- range $name, $service := pick $v "clients" "peers" "signer" }}
  {{- if and (ne $service.type "ClusterIP") (not $service.sourceRanges) }}
    {{- fail (printf "a %s is reachable from outside: list who may connect in %s.sourceRanges" $service.type $name) }}
  {{- end }}
{{- end }}
