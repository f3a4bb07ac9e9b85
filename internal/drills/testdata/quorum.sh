# Validators lose their connection, crash and sign twice.
source "${BASH_SOURCE%/*}/alerting.sh"
found alpha beta gamma delta
machines twin beta2
cp alpha/.weir/config/{genesis.json,members.pem} beta/.weir/keys/admin.json .
at twin weir org new --org twin --address twin.example:26656 >/dev/null
for org in alpha beta gamma delta; do
	configure $org "peers.admit = [$(jq .node_id twin.org.json)]"
	start $org
done
synced delta
monitor alpha beta gamma delta
holds 'absent(ALERTS)'

stop delta
at delta iptables -A INPUT -i eth0 -p tcp ! --dport 9349 -j REJECT --reject-with tcp-reset
start delta
fires WeirNodeBehind
await prints 'no other one' at delta curl -s http://127.0.0.1:9349/readyz
on=delta failing='weir doctor' follow WeirNodeBehind 'no other one' alpha.example
fires WeirValidatorSilent
follow WeirValidatorSilent 'silent:.* delta'
fires WeirQuorumAtRisk
follow WeirQuorumAtRisk 'silent:.* delta'
stop gamma
fires WeirStands
await prints 'validators are silent' at alpha weir status
follow WeirStands 'validators are silent:.* gamma'
fires WeirNodeDown
on=gamma follow WeirNodeDown
ends WeirStands
at delta iptables -F
holds 'absent(ALERTS)'

say "a copy of beta's validator signs too"
cp beta/.weir/config/{genesis.json,config.toml,priv_validator_key.json} twin/.weir/config/
at twin weir provision --consensus-settings /dev/stdin <<<'consensus.double_sign_check_height = 0'
start twin
sql alpha 'CREATE STREAM load (n int)'
for org in alpha beta; do
	while [[ ! -e enough ]]; do sql $org 'INSERT INTO load VALUES (1)' || true; done >/dev/null 2>&1 &
done
fires WeirMisbehaviour
touch enough
await prints ousted at alpha weir members
follow WeirMisbehaviour 'beta .* ousted'
stop twin
stop beta
on=beta2 follow 'Replacing the validator'
await prints beta2 at alpha weir members
fires WeirMisbehaviour
say passed
