#!/usr/bin/env bash
# signing_command.sh WEIR: sessions, loads, a gateway and a light node sign through a command that fails
# for a while. Run it in an empty directory and a network namespace of its own.
source "$(dirname "$0")/common.sh"

export PATH=$PWD:$PATH
cat >weir-signer-kms <<'END'
#!/bin/sh
[ "$1" = sign ] || exec openssl pkey -in "$2" -pubout
[ ! -e down ] || { echo "the KMS is down" >&2; exit 1; }
cat >"message.$$" && openssl pkeyutl -sign -rawin -inkey "$2" -in "message.$$"
END
chmod +x weir-signer-kms
w() { "$weir" "$@" --home home; }
for key in gateway role; do
	openssl genpkey -algorithm ed25519 -out $key.pem
	"$weir" keys add $key --signing-command kms --id $key.pem --home refs
done
w org new --org alpha --address 127.0.0.1:26656 --gateway-key refs/keys/gateway.json --role-key refs/keys/role.json
w found --example | sed -e "s/^genesis_time = .*/genesis_time = $(date -u +%FT%TZ)/" \
	-e 's/^organisations = .*/organisations = ["alpha"]/' >network.toml
w found network.toml alpha.org.json >/dev/null
touch down
"$weir" start --home home 2>node.log &
create=(w sql -c "CREATE STREAM public.s (who text, secret bytea)")
await "KMS is down.*58000|58000.*KMS is down" "${create[@]}"
rm down
"${create[@]}"

cat >edge.toml <<'END'
network.n = { nodes = ["https://127.0.0.1:9348"], role = "alpha" }
source = [{ name = "shop", from = "http:8080", frame = "json", key = "alpha", to = ["n.s"] }]
END
"$weir" edge run edge.toml --home home 2>edge.log &
"$weir" light --home home --trust home/config/genesis.json --key alpha --pg 127.0.0.1:7000 --http '' 2>light.log &
w keys identity reader.txt >reader.pub
printf 'who,secret\nload,1\n' >rows.csv
load=(w load s rows.csv --key refs/keys/role.json --seal "secret int=reader.pub")
session=(w sql -c "INSERT INTO s (who) VALUES ('session')")
PGPASSWORD=$(await ^weir_ cat home/light/password)
export PGPASSWORD
light=(w sql --node postgres://alpha@127.0.0.1:7000/weir -c "INSERT INTO s (who) VALUES ('light')")

say "the KMS is down"
touch down
await '^20' curl -s --noproxy '*' -o /dev/null -w '%{http_code}' -H 'Content-Type: application/json' \
	-d '{"who": "edge"}' http://127.0.0.1:8080
await "KMS is down" cat edge.log
await "KMS is down" "${light[@]}"
refused "KMS is down" "${session[@]}"
refused "KMS is down" "${load[@]}"

say "it is back, and each row arrives once"
rm down
"${light[@]}"
"${session[@]}"
"${load[@]}"
"${load[@]}"
await ' edge,light,load,session$' w sql -c "SELECT string_agg(who, ',' ORDER BY who) FROM s"
say "done"
