#!/usr/bin/env bash
# witness.sh WEIR: all validators of a network try to rewrite its history, watched by two litewitness
# processes. Run it in an empty directory and a network namespace of its own.
source "$(dirname "$0")/common.sh"
export HOME=$PWD XDG_STATE_HOME=$PWD/state

start() { "$weir" start 2>>node.log & node=$!; }
stop() { kill "$1" && wait "$1" || true; }
sql() { "$weir" sql -c "$1"; }
prove() { "$weir" prove "SELECT * FROM bills" -o "$@"; }
verify() { "$weir" verify --trust genesis.json --remember=false "$@"; }
light() {
	"$weir" light --trust genesis.json --node https://127.0.0.1:9348 --tls-ca .weir/config/members.pem \
		--pg '' --http 127.0.0.1:7348 --home "$1" --token alpha.token --witness policy 2>"$1.log" &
	light=$! password=$1/light/password
}
ask() { "$weir" sql --node http://127.0.0.1:7348 --token "$password" -c "SELECT * FROM bills"; }

"$weir" org new --org alpha --address 127.0.0.1:26656 >/dev/null
"$weir" found --example | sed -e "s/^genesis_time = .*/genesis_time = $(date -u +%FT%TZ)/" \
	-e 's/^organisations = .*/organisations = ["alpha"]/' >network.toml
"$weir" found network.toml alpha.org.json --home .weir >/dev/null
cp .weir/config/genesis.json .
"$weir" token create --role alpha >alpha.token
"$weir" witness init >policy
read -r _ key <policy
ssh-agent -D -a agent.sock >/dev/null &
await agent.sock ls
for n in 1 2; do
	ssh-keygen -q -t ed25519 -N '' -f w$n
	SSH_AUTH_SOCK=agent.sock ssh-add -q w$n
	witnessctl add-log -db w$n.db -origin "${key%%+*}"
	witnessctl add-key -db w$n.db -origin "${key%%+*}" -key "$key"
	litewitness -db w$n.db -name w$n.example -ssh-agent agent.sock -listen 127.0.0.1:738$n \
		-key "$(ssh-keygen -lf w$n.pub | cut -d' ' -f2)" >w$n.log 2>&1 &
	second=$!
	echo "witness w$n $(await vkey cat w$n.log | grep -o 'w.\.example+[^" ]*') http://127.0.0.1:738$n" >>policy
done
printf 'group some any w1 w2\nquorum some\n' >>policy
sed 's/ any / all /' policy >both
cp policy .weir/config/witness.policy

say "the honest history is cosigned"
start
await CREATE sql "CREATE TABLE IF NOT EXISTS bills (id int PRIMARY KEY, cents int)"
stop $node && cp -r .weir/data earlier && start
await INSERT sql "INSERT INTO bills VALUES (1, 700) ON CONFLICT DO NOTHING"
await honest.weir prove honest.weir --witness both
await 'witness w2 had seen header' verify honest.weir --witness both
await agree "$weir" witness check honest.weir --witness policy
await '^ok +witnesses +all have cosigned' "$weir" doctor --production
light honest && await 700 ask && stop $light

say "one witness is away"
stop "$second"
sql "INSERT INTO bills VALUES (2, 1)"
await one.weir prove one.weir --witness policy
refused 'missing are w2' verify one.weir --witness both
await '^WRONG +witnesses +w2 ' "$weir" doctor --production

say "the validator signs another history"
stop $node && rm -r .weir/data && mv earlier .weir/data && start
await INSERT sql "INSERT INTO bills VALUES (1, 999) ON CONFLICT DO NOTHING"
height=$(verify one.weir --output json | jq '.state_header.height - 1')
for _ in $(seq $((height + 20))); do sql "UPDATE bills SET cents = 999" >/dev/null; done
"$weir" prove "SELECT * FROM bills AS OF HEIGHT $height" -o forged.weir --self-contained
await 999 verify forged.weir # which only witnesses can tell from the honest one
refused 'cosignatures are missing' verify forged.weir --witness policy
cp {one,forged}.weir.tlog-proof
refused 'history has been rewritten' verify forged.weir --witness policy
refused 'history has been rewritten' "$weir" witness check honest.weir --witness policy
light fooled
refused 'history has been rewritten' prove new.weir --witness policy
await 'history has been rewritten' cat fooled.log
refused . ask
await 700 verify honest.weir --witness both
say done
