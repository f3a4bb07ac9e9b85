# One release runs one node or gateway. See docs/operations/kubernetes.md.

role: validator # validator, full, light or gateway
network: weir # labels the pods and metrics of one network
replicas: 1 # 0 or 1; only light nodes can have more
maintenance: false # keeps the pod and its volume without starting Weir

image:
  repository: weir
  tag: "" # default: the chart's version
  pullPolicy: IfNotPresent
  pullSecrets: []

# The home of a validator or full node. Set one of these, or persistence.existingClaim.
home:
  secret: "" # a Secret with the key home.tar, which is read only while the volume is empty
  chainId: "" # creates a network with this validator alone

# Merged into the home's weir.toml at each start. The chart sets the addresses under [listen].
settings:
  access:
    trust_local: false # behind the sidecar of a service mesh, every client is local
  tls:
    cert: config/tls.pem
    key: config/tls.key

# Merged into the home's config.toml at each start.
consensusSettings: {}

light:
  trust: "" # HEIGHT:HASH, or the path of a genesis file
  nodes: [] # URLs

gateway:
  config: "" # the text of edge.toml
  ports: [] # on which sources listen: {name: ingest, port: 8080, protocol: TCP}

extraArgs: [] # for weir start, weir light or weir edge run
env: [] # as in a container
envFrom: []
secretMounts: [] # names of Secrets to mount at /etc/weir/secrets/NAME
homeFiles: [] # copied into the home at each start: {path: config/passwords, secret: NAME, key: KEY}
extraVolumes: []
extraVolumeMounts: []

persistence:
  size: 100Gi
  storageClass: null # null: the cluster's default
  accessMode: ReadWriteOnce # prefer ReadWriteOncePod if the driver has it
  existingClaim: "" # with the home in the directory .weir, owned by user 65532

# The Services NAME, NAME-peers and NAME-signer. sourceRanges admits addresses, at the load balancer
# and in the network policy. from admits pods, in the syntax of a NetworkPolicy.
clients:
  type: ClusterIP
  annotations: {}
  sourceRanges: []
  from:
    - podSelector:
        matchLabels: {weir-client: "true"}
peers:
  type: ClusterIP
  port: 26656 # as in weir org new --address
  annotations: {}
  sourceRanges: []
  from: [] # in addition to the pods of this network in this namespace
signer:
  enabled: false # listens for a remote signer
  identity: "" # its public key or node id, in hexadecimal
  type: ClusterIP
  port: 26659
  annotations: {}
  sourceRanges: []
  from: []

networkPolicy:
  enabled: true
  egress: [] # rules of a NetworkPolicy; empty: unrestricted

disruptionBudget:
  # Pods of this role and network in the namespace that evictions must leave ready. Set it in one of
  # their releases only, because Kubernetes never evicts a pod with two budgets. 0: no budget.
  minAvailable: 0

monitoring:
  from: # who may read the metrics
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: monitoring}
  podMonitor: false # needs the Prometheus Operator
  rules: false # likewise; enable it in one release only
  labels: {} # by which Prometheus selects both
  runbookUrl: docs/operations/runbooks.md # where you publish that page

startupSeconds: 3600 # for replaying blocks, before the pod is restarted
resources:
  requests: {cpu: "1", memory: 2Gi}
serviceAccountName: ""
priorityClassName: ""
podLabels: {}
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
nodeSelector: {}
tolerations: []
affinity: {} # default: prefers a machine without another pod of this role and network
