# Starts a cluster of one machine. All of it is real except the kubelet; see ../kubelet.
mount -t tmpfs tmpfs /run
echo 127.0.0.1 localhost >hosts
echo nameserver 127.0.0.1 >resolv.conf
mount --bind hosts /etc/hosts
mount --bind resolv.conf /etc/resolv.conf
ip link add name machine type bridge
ip address add 10.244.0.1/32 dev machine
ip link set machine up
ip route add 10.96.0.0/16 dev machine
echo 1 >/proc/sys/net/ipv4/ip_forward

openssl genrsa -out accounts.key 2048
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens.csv
etcd --data-dir /run/etcd >etcd.out 2>&1 &
kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --cert-dir certs \
	--advertise-address 10.244.0.1 --endpoint-reconciler-type none --token-auth-file tokens.csv \
	--authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/16 --service-account-issuer drill \
	--service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
	--disable-admission-plugins TaintNodesByCondition >apiserver.out 2>&1 &
export KUBECONFIG=$PWD/kubeconfig
cat >kubeconfig <<END
apiVersion: v1
kind: Config
clusters: [{name: drill, cluster: {server: "https://127.0.0.1:6443", certificate-authority: certs/apiserver.crt}}]
users: [{name: drill, user: {token: "$token"}}]
contexts: [{name: drill, context: {cluster: drill, user: drill}}]
current-context: drill
END
await kubectl get --raw /readyz
await kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
kubectl create -f /opt/weir-programs/kubernetes/crds
{
	cat <<-END
		apiVersion: v1
		kind: Node
		metadata: {name: machine}
		status: {capacity: {cpu: 99, memory: 1Ti, pods: 99}, addresses: [{type: InternalIP, address: 10.244.0.1}]}
	END
	for i in {1..16}; do
		cat <<-END
			---
			apiVersion: v1
			kind: PersistentVolume
			metadata: {name: disk$i}
			spec: {capacity: {storage: 1Ti}, accessModes: [ReadWriteOnce], hostPath: {path: /unused}}
		END
	done
} | kubectl create -f - >/dev/null
client=(--kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0)
kube-controller-manager "${client[@]}" --flex-volume-plugin-dir "$PWD/plugins" --controllers \
	statefulset,endpointslice,disruption,serviceaccount,persistentvolume-binder,garbagecollector \
	>controllers.out 2>&1 &
kube-scheduler "${client[@]}" >scheduler.out 2>&1 &
# The zeros keep it from changing settings of the kernel.
kube-proxy --kubeconfig "$KUBECONFIG" --hostname-override machine --oom-score-adj 0 \
	--conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 \
	--conntrack-tcp-timeout-close-wait 0 >proxy.log 2>&1 &
kubectl proxy --port 8001 >/dev/null 2>&1 &
"$WEIR_SANDBOX/kubelet" http://127.0.0.1:8001 "$PWD" "$WEIR_SANDBOX/weir" >kubelet.log 2>&1 &

pid() { cat "$HOME/${namespace:-default}.$1.pid"; }
started() { grep -qx weir "/proc/$(pid "$1")/comm"; }

# kubectl exec needs a real kubelet, so this function enters the container itself.
kubectl() {
	if [[ $1 != exec ]]; then
		command kubectl "$@"
		return
	fi
	[[ $2 != -i ]] || shift
	local process environment
	await started "$2"
	process=$(pid "$2")
	mapfile -d '' environment <"/proc/$process/environ"
	env -i "${environment[@]}" nsenter -t "$process" -m -n -p -r -w -S 65532 -G 65532 "${@:4}"
}

# reaches POD HOST PORT: succeeds if the pod can open a connection.
reaches() { nsenter -t "$(pid "$1")" -n timeout 3 bash -c ": </dev/tcp/$2/$3"; }

ready() { prints True kubectl get pod "$1" -n "${namespace:-default}" -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'; }

cp -RL "$CHECKOUT"/packaging/{helm,container} .
sed -i s/@VERSION@/0/ container/*
say "the cluster is up"
