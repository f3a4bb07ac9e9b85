# A network of one organisation with a single validator. Anyone can verify its proofs. It is not
# reachable from outside the cluster. Inside, a client needs the label weir-client: "true", and a
# password for PostgreSQL or a token for HTTP:
#
#   kubectl exec -it weir-0 -- weir passwd weir
#   kubectl exec weir-0 -- weir token create --role weir
apiVersion: v1
kind: ConfigMap
metadata:
  name: weir
data:
  weir.toml: | # omitted settings have their defaults
    [listen]
    pg = "0.0.0.0:9347"
    http = "0.0.0.0:9348"
    metrics = "0.0.0.0:9349" # unauthenticated, and reveals the names of views

    [access]
    trust_local = false # behind the sidecar of a service mesh, every client is local

    [tls] # weir init --tls creates both files
    cert = "config/tls.pem"
    key = "config/tls.key"
---
apiVersion: v1
kind: Service
metadata:
  name: weir
spec:
  type: ClusterIP
  selector: {app: weir}
  ports:
    - {name: postgresql, port: 9347, targetPort: postgresql}
    - {name: http, port: 9348, targetPort: http}
    - {name: metrics, port: 9349, targetPort: metrics}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: weir
spec:
  podSelector:
    matchLabels: {app: weir}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {weir-client: "true"}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: weir
spec:
  serviceName: weir
  replicas: 1 # two processes with the same validator key would double-sign
  selector:
    matchLabels: {app: weir}
  template:
    metadata:
      labels: {app: weir}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: init # creates the keys and the genesis file on the first start only
          image: weir:@VERSION@ # adjust to your registry
          args: [init, --if-not-exists, --chain-id, readings-1, --tls, weir]
          securityContext: &closed
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/weir}
      containers:
        - name: node
          image: weir:@VERSION@
          args: [start]
          securityContext: *closed
          ports:
            - {name: postgresql, containerPort: 9347}
            - {name: http, containerPort: 9348}
            - {name: metrics, containerPort: 9349}
          startupProbe: # the node may replay blocks before it responds
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            failureThreshold: 360
          livenessProbe: # fails only if this node is stuck while the others make progress
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 30
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            timeoutSeconds: 5
          resources:
            requests: {cpu: "1", memory: 2Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/weir}
            - {name: tmp, mountPath: /tmp}
            - {name: settings, mountPath: /var/lib/weir/.weir/config/weir.toml, subPath: weir.toml}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: settings
          configMap: {name: weir}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
