#!/usr/bin/env bash
# recovery.sh WEIR POLICY: a network loses two of four organisations for good, and goes on. Run it in an
# empty directory and a network namespace of its own.
source "$(dirname "$0")/common.sh"
policy=$2
export HOME=$PWD XDG_STATE_HOME=$PWD/state

declare -A slot=([alpha]=0 [beta]=1 [gamma]=2 [delta]=3 [beta2]=4 [epsilon]=5) pid
at() { "$weir" "${@:2}" --home "$1"; }
new() {
	at "$1" org new --org "${1%2}" --address "127.0.0.1:2${slot[$1]}656" -o "$1.org.json" >/dev/null
	sed -i "s/:934\([789]\)/:9${slot[$1]}4\1/" "$1/config/weir.toml"
}
start() { for home; do "$weir" start --home "$home" 2>>"$home.log" & pid[$home]=$!; done; }
crash() { for home; do kill -9 "${pid[$home]}" && wait "${pid[$home]}" 2>/dev/null || true; done; }
stop() { for home; do kill "${pid[$home]}" && wait "${pid[$home]}"; done; }
sql() { at "$1" sql -c "$2"; }
write() { await INSERT sql "$1" "INSERT INTO alpha.notes VALUES ('$2') ON CONFLICT DO NOTHING"; }
dump() {
	for relation in usage total hourly notes secret notes_history; do
		sql alpha "SELECT * FROM $relation ORDER BY 1, 2" | sed 's/, as of block.*//'
	done
}
node=(--node https://127.0.0.1:9048 --tls-ca alpha/config/members.pem)

say "four organisations write"
for org in alpha beta gamma delta; do new $org; done
"$weir" found --example | sed -e "s/^genesis_time = .*/genesis_time = $(date -u +%FT%TZ)/" \
	-e "s/^policy.*/policy = \"$policy\"/" \
	-e 's/^# checkpoint_blocks.*/checkpoint_blocks = 10/' >network.toml
if [[ $policy == stake ]]; then
	{ echo '[units]'; printf '%s = 250\n' alpha beta gamma delta; } >>network.toml
fi
for org in alpha beta gamma delta; do at $org found network.toml ./*.org.json >/dev/null; done
cp alpha/config/genesis.json old.json
start alpha beta gamma delta
await CREATE sql alpha "CREATE TABLE IF NOT EXISTS notes (t text PRIMARY KEY, n serial) WITH (history = true)"
sql alpha "CREATE STREAM usage (at timestamp, kwh int, WATERMARK FOR at AS at) WITH (lineage = true)"
sql alpha "CREATE MATERIALIZED VIEW total AS SELECT sum(kwh), count(*) FROM usage;
	CREATE MATERIALIZED VIEW hourly AS SELECT window_start, sum(kwh) FROM TUMBLE(usage, at, INTERVAL '1 hour')
		GROUP BY window_start, window_end EMIT ON WINDOW CLOSE;
	CREATE STREAM secret (id int, price bytea); REVOKE SELECT ON secret FROM PUBLIC; GRANT INSERT ON notes TO beta"
await CREATE sql gamma "CREATE TABLE IF NOT EXISTS legacy (id int PRIMARY KEY)"
sql gamma "INSERT INTO legacy VALUES (4711)"
"$weir" keys identity alice.key >alice.pub
printf 'id,price\n1,12.50\n' >secret.csv
at alpha load secret secret.csv --seal "price numeric(12,2)=alice.pub"
for i in $(seq 10 21); do sql alpha "INSERT INTO usage VALUES ('2026-01-01 08:$i', 10)" >/dev/null; done
at alpha backup --to early
write alpha before
at alpha prove "SELECT * FROM alpha.total" -o old.weir
dump >before.txt

say "two are lost, and the last provable state is proven"
crash gamma delta && rm -r gamma delta
height() { at "$1" status --output json | jq .height; }
at alpha prove "SELECT * FROM alpha.total AS OF HEIGHT $(($(height alpha) - 1))" -o last.weir --self-contained
await ' 120 ' "$weir" verify last.weir --trust old.json
refused 'stop its node' at alpha found --from early alpha.org.json beta.org.json
stop alpha beta
at alpha backup --to plain
at alpha backup --to sealed --identity alice.key

say "bad backups are refused, and nothing is lost"
new beta2 # beta has lost its home too
survivors=(alpha.org.json beta2.org.json)
home() { find alpha/config alpha/data/priv_validator_state.json -type f | sort | xargs sha256sum; ls alpha; }
home >home.txt
refused 'whose writes would be lost' at alpha found --from early "${survivors[@]}"
refused 'not at the trusted one' at alpha found --from plain "${survivors[@]}" --trust 1:AB
for file in $(cd plain && find . -mindepth 2 -type f -size +0 | sort | sed -n '1p;$p'; ls ./*.manifest ./*.consensus); do
	rm -rf bad && cp -r plain bad && truncate -s -9 "bad/$file"
	refused "$(basename "$file")|manifest of height .* is damaged" at alpha found --from bad "${survivors[@]}"
	rm "bad/$file"
	refused "$(basename "$file")|no backup" at alpha found --from bad "${survivors[@]}"
done
new epsilon
refused 'epsilon is not among the members' at alpha found --from plain alpha.org.json epsilon.org.json
home | diff - home.txt

say "the survivors found a successor"
at alpha found --from plain "${survivors[@]}"
at beta2 found --from sealed --identity alice.key beta2.org.json alpha.org.json >/dev/null
at alpha org trust beta2.org.json
cmp {alpha,beta2}/config/genesis.json
cp alpha/config/genesis.json new.json
start alpha beta2
await before sql alpha "SELECT * FROM notes"
dump | diff - before.txt

say "views, rights and sealed values go on"
write beta2 after
refused 'permission denied|42501' sql beta2 "SELECT * FROM alpha.secret"
refused 'permission denied|42501' sql beta2 "INSERT INTO alpha.usage VALUES ('2026-01-01 08:30', 1)"
sql alpha "INSERT INTO usage VALUES ('2026-01-01 08:30', 3), ('2026-01-01 10:00', 1000)"
await ' 123$' sql alpha "SELECT * FROM hourly"
await 4711 sql alpha "SELECT * FROM gamma.legacy"
at alpha load secret secret.csv --seal "price numeric(12,2)=alice.pub"
await '^\(1 row' sql alpha "SELECT id FROM secret"
await 12.50 at alpha sql --open secret.price --identity alice.key -c "SELECT id, price FROM secret"

say "old proofs stay valid, and new ones need the user's decision"
at alpha prove "SELECT * FROM alpha.total" -o new.weir
refused 'but you trust' "$weir" verify new.weir --trust old.json
await ' 1123 ' "$weir" verify new.weir --trust new.json
for root in old new; do await ' 120 ' "$weir" verify old.weir --trust $root.json; done
at alpha why "SELECT * FROM alpha.total" --proof why.weir
"$weir" verify why.weir --trust new.json
at alpha token create --role alpha >alpha.token
light=(light "${node[@]}" --token alpha.token --pg 127.0.0.1:7347 --http 127.0.0.1:7348 --home light)
ask() { "$weir" sql --node http://127.0.0.1:7348 --token light/light/password -c "SELECT * FROM alpha.total"; }
"$weir" "${light[@]}" --trust old.json 2>light.log & pid[light]=$!
await 'serves another network' cat light.log
crash light
"$weir" "${light[@]}" --trust new.json 2>>light.log &
await ' 1123 ' ask

say "a second successor is refused"
at beta found --from plain beta.org.json --replace >/dev/null
refused 'two successors' "$weir" verify old.weir --trust beta/config/genesis.json
at alpha export alpha.total --format iceberg --to lake
XDG_STATE_HOME=$PWD/other "$weir" verify old.weir --trust beta/config/genesis.json >/dev/null
XDG_STATE_HOME=$PWD/other refused 'two successors' "$weir" verify lake --trust new.json
refused 'two successors' timeout 60 "$weir" "${light[@]}" --trust beta/config/genesis.json
crash alpha beta2
refused 'another successor' at alpha found --from plain alpha.org.json

say "the successor restarts, votes and admits a node"
at alpha fsck
start alpha beta2
write alpha restarted
await '^ok +validator' at alpha doctor
at alpha vote admit epsilon.org.json
await passed at beta2 vote yes 1
await epsilon at alpha members
at epsilon org register epsilon.org.json "${node[@]}"
at epsilon join --genesis new.json --rpc "${node[@]:1}" --trust "$(at alpha status | sed -n 's/^header *//p')"
start epsilon
await ' 1123 ' sql epsilon "SELECT * FROM alpha.total"

say "it has backups, and a successor of its own"
crash beta2 epsilon && stop alpha
at alpha audit
refused 'different network' at alpha backup --to plain
at alpha backup --to second --blocks
at alpha backup verify second
at alpha audit --archive second --trust new.json
at alpha found --from second alpha.org.json
start alpha
write alpha alone
await ' 120 ' "$weir" verify old.weir --trust alpha/config/genesis.json
at alpha why "SELECT * FROM alpha.total" --proof why.weir
"$weir" verify why.weir --trust alpha/config/genesis.json
say done
