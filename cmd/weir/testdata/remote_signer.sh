#!/usr/bin/env bash
# remote_signer.sh WEIR: a network whose homes have no plain validator key. Run it in an empty directory
# and a network namespace of its own. Both founders are needed for a block.
source "$(dirname "$0")/common.sh"

declare -A slot=([alpha]=0 [beta]=1 [standby]=2 [gamma]=3) pid
at() { "$weir" "${@:2}" --home "$1"; }
new() { # HOME ORGANISATION FLAG...
	local n=${slot[$1]}
	at "$1" org new --org "$2" --node-name "$1" --address "127.0.0.1:2${n}656" -o "$1.org.json" "${@:3}" >/dev/null
	sed -i "s/:934\([789]\)/:9${n}4\1/" "$1/config/weir.toml"
}
start() { "$weir" start --home "$1" 2>>"$1.log" & pid[$1]=$!; }
crash() { kill -9 "${pid[$1]}" && wait "${pid[$1]}" 2>/dev/null || true; }
field() { at "$1" validator signer --output json | jq -r ".$2"; }
listen() { echo "tcp://$("$weir" keys public identity.key)@127.0.0.1:2${slot[$1]}659"; }
dial() { echo "tcp://$(field "$1" node_id)@127.0.0.1:2${slot[$1]}659"; }
signer() { # KEY ADDRESS [IDENTITY]
	cat >"$1.toml" <<-END
		chain = [{ id = "$chain", key_format = { type = "hex" }, state_file = "$PWD/$1.state" }]
		providers.softsign = [{ chain_ids = ["$chain"], path = "$1" }]
		validator = [{ chain_id = "$chain", addr = "$2", secret_key = "${3:-identity.key}" }]
	END
	tmkms start -c "$1.toml" >>"$1.log" 2>&1 &
	pid[$1]=$!
}
join() {
	at "$1" join --genesis alpha/config/genesis.json --rpc https://127.0.0.1:9148 --tls-ca beta/config/members.pem \
		--trust "$(at beta status | sed -n 's/^header *//p')" >/dev/null
}
write() { await INSERT at beta sql -c "INSERT INTO beta.t VALUES ('$1') ON CONFLICT DO NOTHING"; }
sees() { await "^ *$2" at "$1" sql --role "${1/standby/alpha}" -c "SET weir.linearizable = on; SELECT * FROM beta.t"; }
metrics() { curl -s --noproxy '*' "http://127.0.0.1:9${slot[$1]}49/metrics"; }

say "alpha's keys are in tmkms and SoftHSM, and beta's are encrypted"
mkdir tokens && echo "directories.tokendir = $PWD/tokens" >softhsm2.conf
export SOFTHSM2_CONF=$PWD/softhsm2.conf WEIR_PKCS11_PIN=123456 WEIR_KEY_PASSPHRASE=sesame
module=/usr/lib/softhsm/libsofthsm2.so
softhsm2-util --init-token --free --label weir --pin 123456 --so-pin 12345678 >/dev/null
for id in 01 02; do
	pkcs11-tool --module $module --token-label weir --pin 123456 --keypairgen --key-type EC:edwards25519 --id $id >/dev/null
	at refs keys add $id --pkcs11 $module --token-label weir --id $id
done
for key in identity alpha other; do tmkms softsign keygen $key.key >/dev/null; done
new alpha alpha --admin-key refs/keys/01.json --gateway-key refs/keys/02.json \
	--validator-key "$("$weir" keys public alpha.key)" --signer "$(listen alpha)"
new beta beta
at beta keys encrypt --validator
"$weir" found --example | sed -e "s/^genesis_time = .*/genesis_time = $(date -u +%FT%TZ)/" \
	-e 's/^organisations = .*/organisations = ["alpha", "beta"]/' \
	-e 's/^\[parameters\]/&\nepoch_ms = 5000\ncheckpoint_blocks = 2/' >network.toml
for org in alpha beta; do at $org found network.toml {alpha,beta}.org.json >/dev/null; done
chain=$(field alpha chain_id)
WEIR_KEY_PASSPHRASE=other refused "passphrase is wrong" at beta start
WEIR_PKCS11_PIN=654321 refused "wrong or expired" at alpha start
refused "refused an earlier PIN" at alpha start
at alpha keys check gateway

say "the node starts without its signer, and refuses others"
start alpha && start beta
await "away.*has not connected" at alpha status
await "^weir_signer_up 0" metrics alpha
signer other.key "$(dial alpha)"
await "answers for another key" at alpha status
crash other.key
signer alpha.key "$(dial alpha)" other.key
await "identity .* was refused" at alpha status
crash alpha.key
signer alpha.key "$(dial alpha)"
await "^weir_signer_up 1" metrics alpha
await CREATE at beta sql -c "CREATE TABLE IF NOT EXISTS t (x text PRIMARY KEY)"
at beta sql -c "GRANT INSERT ON t TO alpha"
await INSERT at alpha sql -c "INSERT INTO beta.t VALUES ('token') ON CONFLICT DO NOTHING"
sees beta token
refused "weir validator prove" at alpha validator ready
"$weir" validator prove alpha.key --genesis alpha/config/genesis.json --org alpha >alpha/config/validator_proof
at alpha validator ready

say "a standby follows the chain, and gamma joins"
new standby alpha --validator-key "$(field alpha public)" --signer "$(listen standby)"
at alpha org register standby.org.json
join standby && start standby
cp alpha/config/validator_proof standby/config/
new gamma gamma
at alpha vote admit gamma.org.json >/dev/null
await . at beta vote yes 1
at gamma org register gamma.org.json --node https://127.0.0.1:9148 --tls-ca beta/config/members.pem
join gamma
at gamma validator signer --listen unix://gamma.sock --export-key gamma.json --org gamma
tmkms softsign import gamma.json gamma.key >/dev/null
start gamma && signer gamma.key "unix://$PWD/gamma.sock"
write follows && sees standby follows

say "the signer turns to the standby while the first node runs"
crash alpha.key
await "away.*closed" at alpha status
signer alpha.key "$(dial standby)"
write standby && sees beta standby && sees alpha standby

say "gamma validates"
await ", synced" at gamma status
at gamma validator ready
await "signed Precommit" cat gamma.key.log

say "the first node is restored from a backup, without any validator key"
at alpha backup --to backup >/dev/null
crash alpha
at alpha restore backup --replace >/dev/null
start alpha

say "the standby crashes, and the signer turns back"
# Both founders are needed, so the last signed vote must have left the standby.
crash alpha.key
await "away.*closed" at standby status
crash standby
signer alpha.key "$(dial alpha)"
write back && sees beta back
at beta members | tee members.txt
[[ $(grep -c ' ready ' members.txt) == 3 ]]
if grep -iE 'conflicting vote|byzantine' {alpha,beta,gamma,standby}.log; then exit 1; fi
if grep -r PrivKey ./*/config/priv_validator_key.json; then exit 1; fi
say "done"
