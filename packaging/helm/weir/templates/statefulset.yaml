{{- $v := .Values }}
{{- $name := .Release.Name }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "weir.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-pods
  replicas: {{ $v.replicas }}
  # OrderedReady would not update an unready pod, and no pod is ready while the network is halted.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "weir.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "weir.labels" . | fromYaml) $v.podLabels | toYaml | nindent 8 }}
      annotations:
        checksum/settings: {{ include (print .Template.BasePath "/configmap.yaml") . | sha256sum }}
        kubectl.kubernetes.io/default-container: weir
        {{- with $v.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext: {{- toYaml $v.podSecurityContext | nindent 8 }}
      imagePullSecrets: {{ toJson $v.image.pullSecrets }}
      {{- range $key, $value := pick $v "serviceAccountName" "priorityClassName" "nodeSelector" "tolerations" "affinity" }}
      {{- if $value }}
      {{ $key }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
      {{- if not $v.affinity }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "weir.siblings" . | nindent 20 }}
      {{- end }}
      {{- if $v.maintenance }}
      containers:
        - name: weir
          args: [provision, --idle]
          {{- include "weir.container" . | nindent 10 }}
          readinessProbe: # fails, so that no client or disruption budget counts on this pod
            httpGet: {path: /readyz, port: 9349}
      {{- else }}
      initContainers:
        {{- if $v.home.chainId }}
        - name: init
          args: [init, --if-not-exists, --chain-id, {{ quote $v.home.chainId }}]
          {{- include "weir.container" . | nindent 10 }}
        {{- end }}
        - name: provision
          args:
            - provision
            {{- if $v.home.secret }}
            - --from=/etc/weir/home/home.tar
            {{- end }}
            {{- if $v.homeFiles }}
            - --files=/etc/weir/files
            {{- end }}
            {{- if include "weir.isNode" . }}
            {{- $service := printf "%s.%s" $name .Release.Namespace }}
            - --tls={{ $name }},{{ $service }},{{ $service }}.svc,{{ $service }}.svc.cluster.local
            - --settings=/etc/weir/settings/weir.toml
            - --consensus-settings=/etc/weir/settings/config.toml
            {{- end }}
          {{- include "weir.container" . | nindent 10 }}
            {{- if $v.home.secret }}
            - {name: home, mountPath: /etc/weir/home, readOnly: true}
            {{- end }}
            {{- if $v.homeFiles }}
            - {name: files, mountPath: /etc/weir/files, readOnly: true}
            {{- end }}
      containers:
        - name: weir
          args:
            {{- if eq $v.role "light" }}
            {{- $host := printf "%s.%s" $name .Release.Namespace }}
            - light
            - {{ print "--trust=" $v.light.trust | quote }}
            - {{ print "--node=" (join "," $v.light.nodes) | quote }}
            - --pg=0.0.0.0:9347
            - --http=0.0.0.0:9348
            - --metrics=0.0.0.0:9349
            - --allow-host={{ $name }},{{ $host }},{{ $host }}.svc,{{ $host }}.svc.cluster.local
            {{- else if eq $v.role "gateway" }}
            - edge
            - run
            - /etc/weir/settings/edge.toml
            - --metrics=0.0.0.0:9349
            {{- else }}
            - start
            {{- end }}
            {{- range $v.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- include "weir.container" . | nindent 10 }}
          ports:
            - {name: metrics, containerPort: 9349}
            {{- $ports := list }}
            {{- range include "weir.ports" . | fromYaml }}{{ $ports = concat $ports . }}{{ end }}
            {{- range uniq $ports }}
            - {name: {{ .name }}, containerPort: {{ .port }}, protocol: {{ .protocol | default "TCP" }}}
            {{- end }}
          # The probes use the metrics port, because the API may require a client certificate.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: {{ div $v.startupSeconds 5 }}
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 30
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
      {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: settings
          configMap: {name: {{ $name }}}
        {{- with $v.home.secret }}
        - name: home
          secret: {secretName: {{ quote . }}, defaultMode: 0440, optional: true}
        {{- end }}
        {{- with $v.homeFiles }}
        - name: files
          projected:
            defaultMode: 0440
            sources:
              {{- range . }}
              - secret: {name: {{ quote .secret }}, items: [{{ pick . "key" "path" | toJson }}]}
              {{- end }}
        {{- end }}
        {{- range $i, $secret := $v.secretMounts }}
        - name: secret-{{ $i }}
          secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
        {{- end }}
        {{- range $v.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  {{- if $v.persistence.existingClaim }}
        - name: data
          persistentVolumeClaim: {claimName: {{ quote $v.persistence.existingClaim }}}
  {{- else }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [{{ $v.persistence.accessMode }}]
        {{- if kindIs "string" $v.persistence.storageClass }}
        storageClassName: {{ quote $v.persistence.storageClass }}
        {{- end }}
        resources:
          requests: {storage: {{ $v.persistence.size }}}
  {{- end }}
