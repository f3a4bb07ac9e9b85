# The node of one organisation in a network of several. docs/operations/network.md explains how to found
# the network. On the first start, the home, with all keys except the admin key, is unpacked from the
# secret weir-home:
#
#   tar cf home.tar -C /srv/alpha .
#   kubectl create secret generic weir-home --from-file=home.tar
#
# The other organisations connect to ports 26656 and 9348. Restrict those ports to their addresses.
apiVersion: v1
kind: ConfigMap
metadata:
  name: weir
data:
  weir.toml: | # merged into the home's settings at each start
    [listen]
    metrics = "0.0.0.0:9349" # for the probes, which cannot present a client certificate

    [access]
    trust_local = false # behind the sidecar of a service mesh, every client is local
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
    - ports: [{port: 26656}, {port: 9347}, {port: 9348}]
    - ports: [{port: 9349}] # unauthenticated
      from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
---
apiVersion: v1
kind: Service
metadata:
  name: weir-peers
spec:
  type: LoadBalancer # its address must match weir org new --address
  loadBalancerSourceRanges: ["192.0.2.0/24"] # the addresses of the other organisations
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true # readiness needs blocks, and blocks need peers
  selector: {app: weir}
  ports:
    - {name: peers, port: 26656, targetPort: peers}
    - {name: http, port: 9348, targetPort: http}
---
apiVersion: v1
kind: Service
metadata:
  name: weir
spec:
  clusterIP: None # headless, so that the pod gets its own DNS name
  selector: {app: weir}
  ports:
    - {name: http, port: 9348, targetPort: http}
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
        - name: home
          image: weir:@VERSION@
          args: [provision, --from, /home/home.tar, --settings, /etc/weir/weir.toml]
          securityContext: &closed
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/weir}
            - {name: home, mountPath: /home, readOnly: true}
            - {name: settings, mountPath: /etc/weir, readOnly: true}
      containers:
        - name: node
          image: weir:@VERSION@ # adjust to your registry
          args: [start]
          securityContext: *closed
          ports:
            - {name: peers, containerPort: 26656}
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
            requests: {cpu: "2", memory: 4Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/weir}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: home
          secret: {secretName: weir-home}
        - name: settings
          configMap: {name: weir}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
