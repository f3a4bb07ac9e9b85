# Runs the plain manifests: a single validator, and two organisations that require client certificates.
source "${BASH_SOURCE%/*}/common.sh"
source "${BASH_SOURCE%/*}/cluster.sh"

kubectl apply -f container/kubernetes.yaml
await ready weir-0
kubectl exec weir-0 -- weir clients add weir .weir/config/tls.pem
await kubectl exec weir-0 -- weir sql -c 'CREATE TABLE t (x int)'
prints 'no password' nsenter -t "$(pid weir-0)" -n psql -w -h 127.0.0.6 -p 9347 -U weir weir

printf '%s\n' 'name = "plain"' 'genesis_time = 2026-01-01T00:00:00Z' 'policy = "authority"' \
	'organisations = ["alpha", "beta"]' 'protocol_version = 4' >network.toml
for org in alpha beta; do weir org new --org $org --address weir-peers.$org:26656 --home $org; done
for org in alpha beta; do
	weir found network.toml ./*.org.json --home $org
	sed -i 's|^client_ca = .*|client_ca = "config/members.pem"|' $org/config/weir.toml
	tar cf home.tar --exclude admin.json -C $org .
	kubectl create namespace $org
	kubectl -n $org create secret generic weir-home --from-file=home.tar
	kubectl -n $org apply -f container/organisation.yaml
done
for namespace in alpha beta; do await ready weir-0; done
kubectl exec weir-0 -- weir sql -c 'CREATE TABLE t (x int); INSERT INTO t VALUES (4711)'
prints 'no password|TLS|SSL' nsenter -t "$(pid weir-0)" -n psql -w 'host=127.0.0.1 port=9347 user=beta dbname=weir sslmode=disable'
kubectl delete pods --all --all-namespaces
for namespace in alpha beta; do await ready weir-0; done
prints 4711 kubectl exec weir-0 -- weir sql -c 'SELECT * FROM t'
say passed
