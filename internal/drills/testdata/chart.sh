# Follows docs/operations/kubernetes.md, and then breaks the network that it has made.
source "${BASH_SOURCE%/*}/common.sh"
source "${BASH_SOURCE%/*}/cluster.sh"
page=kubernetes.md
validators=(alpha-0 beta-0 gamma-0 delta-0)

post() { curl -fsS -m 30 -H "Authorization: Bearer $(<senders)" -d "{\"id\": $1}" http://meters:8080; }
count() {
	prints "\[\[\"?$1\"?\]\]" curl -sS -m 30 --cacert reader.pem -H "Authorization: Bearer $(<password)" \
		-d '{"sql": "SELECT count(*) FROM alpha.readings"}' https://reader:9348/v1/query
}
all_ready() { for pod in "${validators[@]}" full-0 reader-{0,1} meters-0; do await ready "$pod"; done; }
evict() {
	kubectl create --raw "/api/v1/namespaces/default/pods/$1/eviction?dryRun=All" -f - \
		<<<'{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "'"$1"'"}}'
}
address() { kubectl get pod "$1" -o 'jsonpath={.status.podIP}'; }

follow "A single validator"
await env PGPASSWORD='correct horse' psql -h single -p 9347 -U weir weir -c 'SELECT 1'
prints 'no password' nsenter -t "$(pid single-0)" -n psql -w -h 127.0.0.6 -p 9347 -U weir weir
follow "A network of validators"
say "a pod of another network reaches no port"
for port in 9347 9348 9349 26656; do not reaches single-0 "$(address alpha-0)" $port; done

say "another release takes over a claim, with its passwords"
helm uninstall single --wait
await not kubectl get pod single-0
helm install heir helm/weir --set persistence.existingClaim=data-single-0 --set network=other \
	--set-string podLabels.weir-client=true --wait
await env PGPASSWORD='correct horse' psql -h heir -p 9347 -U weir weir -c 'SELECT 1'
await reaches heir-0 alpha 9347
not reaches heir-0 alpha-peers 26656
helm uninstall heir

follow "Reaching other organisations"
follow "A full node"
follow "A light node"
follow "A gateway"
follow Monitoring
follow "Disruption budget"
await post 0
await count 1
for pod in meters-0 reader-0; do curl -fsS "$(address $pod):9349/metrics" | promtool check metrics; done
await evict beta-0

(
	for ((n = 1; ; n++)); do
		post $n
		[[ ! -e enough ]] || break
		sleep 0.2
	done
	echo $((n + 1)) >rows
) &
writer=$!
follow Updates
touch enough
wait $writer
await count "$(<rows)"
say "all $(<rows) rows have arrived"
not grep restarting kubelet.log

follow Maintenance
say "with one validator down, the budget protects the others"
kubectl scale statefulset delta --replicas 0
await prints 'disruption budget' evict beta-0

say "without a quorum no pod is ready, but one can still be updated, and the gateway spools"
kubectl scale statefulset gamma --replicas 0
await not ready alpha-0
await not reaches meters-0 alpha 9348
await reaches meters-0 alpha-peers 9348
curl -fsS "$(address alpha-0):9349/livez"
post -1
helm upgrade beta helm/weir --reuse-values --set settings.tls.client_ca=config/members.pem
await grep -q 'client_ca.*members' claims/default/data-beta-0/.weir/config/weir.toml

say "all pods are killed, and return with new addresses and without the Secrets of their homes"
kubectl delete secret {alpha,beta,gamma,delta}-home
await curl -fsS "$(address beta-0):9349/livez"
for pod in alpha-0 beta-0 full-0 reader-{0,1} meters-0; do kill -KILL "$(pid $pod)"; done
kubectl scale statefulset --all --replicas 0
await prints 'No resources' kubectl get pods
kubectl scale statefulset --all --replicas 1
kubectl scale statefulset reader --replicas 2
all_ready
await post -2
await count $(($(<rows) + 2))
not prints ousted kubectl exec alpha-0 -- weir members

weir init --home large --chain-id large
head -c 5M /dev/urandom >large/ballast
follow "A large home"
await ready large-0
cmp large/ballast claims/default/data-large-0/.weir/ballast
say passed
