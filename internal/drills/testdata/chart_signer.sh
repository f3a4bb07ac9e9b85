# Deploys a validator whose key is in tmkms on another machine, and whose other keys are encrypted.
source "${BASH_SOURCE%/*}/common.sh"
source "${BASH_SOURCE%/*}/cluster.sh"
source "${BASH_SOURCE%/*}/tmkms.sh"
page=kubernetes.md

printf '%s\n' 'name = "secure"' 'genesis_time = 2026-01-01T00:00:00Z' 'policy = "authority"' \
	'organisations = ["alpha"]' 'protocol_version = 4' >network.toml
weir org new --org alpha --address alpha-peers:26656 --home alpha
weir found network.toml alpha.org.json --home alpha
export_key alpha alpha-signer
printf 'correct horse battery' >passphrase
for key in alpha gateway; do WEIR_KEY_PASSPHRASE_FILE=passphrase weir keys encrypt $key --home alpha; done
weir keys identity backup.key
tar cf home.tar --exclude admin.json -C alpha .
kubectl create secret generic alpha-home --from-file=home.tar
follow "A remote signer, encrypted keys and backups"

ip netns add kms
ip link add name kms up type veth peer name eth0 netns kms
ip address add 192.0.2.1/24 dev kms
ip -n kms address add 192.0.2.7/24 dev eth0
ip -n kms link set eth0 up
ip -n kms route add default via 192.0.2.1
ip netns exec kms tmkms start -c tmkms.toml >tmkms.log 2>&1 &
await ready alpha-0
kubectl exec alpha-0 -- weir sql -c 'CREATE TABLE t (x int)'
kubectl delete pod alpha-0
await ready alpha-0
prints 'remote, connected' kubectl exec alpha-0 -- weir status
await kubectl exec alpha-0 -- weir backup verify
say passed
