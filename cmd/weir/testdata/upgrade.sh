#!/usr/bin/env bash
# upgrade.sh WEIR VERSION: four organisations take the network of founded3 to a protocol version. Run it
# in an empty directory and a network namespace of its own.
source "$(dirname "$0")/common.sh"
version=$2
export HOME=$PWD XDG_STATE_HOME=$PWD/state
unpack() {
	tar xJf "$(dirname "$0")/founded3/homes.tar.xz"
	refused 'add reviewed = true' timeout 60 "$weir" start --home alpha
	sed -i 's/^trust_local = true/trust_local = false/' ./*/config/weir.toml
}
unpack

declare -A slot=([alpha]=0 [beta]=1 [gamma]=2 [delta]=3) node run
at() { "$weir" "${@:2}" --home "$1" --node "http://127.0.0.1:9${slot[$1]}48"; }
start() { for org; do "$weir" start --home "$org" 2>>"$org.log" & node[$org]=$!; done; }
stop() { for org; do kill "${node[$org]}" && wait "${node[$org]}"; done; }
sql() { at "$1" sql -c "$2" "${@:3}"; }
rows() { sql "$1" "$2" --output json | jq -r '[.rows[] | map(. // "") | join(",")] | join(" ")'; }
expect() { await "^$3\$" rows "$1" "$2"; }
upgrade() { # ORGANISATION...: in the background
	for org; do
		"$weir" upgrade --yes --protocol "$version" --home "$org" --node "http://127.0.0.1:9${slot[$org]}48" \
			>"$org.out" 2>"$org-upgrade.log" &
		run[$org]=$!
	done
}
dump() { # what no upgrade may change
	for relation in parts readings counted billed above_gross calling; do
		rows alpha "SELECT * FROM alpha.$relation ORDER BY 1"
	done
}
hours="SELECT to_char(window_start AT TIME ZONE 'UTC', 'HH24:MI'), kwh FROM alpha.hourly ORDER BY 1"
properties() {
	rows alpha "SELECT state_limit, obj_description('alpha.signs'::regclass), has_table_privilege('gamma', 'alpha.signs', 'SELECT'),
		has_table_privilege('delta', 'alpha.signs', 'SELECT'), (SELECT count(*) FROM pg_indexes WHERE indexname = 'signs_s')
		FROM weir_views WHERE name = 'signs'"
}

say "version 3 serves reads, and names the command for writes"
start alpha beta gamma delta
expect alpha "SELECT count(*), sum(id) FROM alpha.parts" 50,1275
expect alpha "SELECT eur, n > 100 FROM alpha.billed" 6009.50,t
expect alpha "TABLE alpha.above_signs" 1,0
expect alpha "$hours" "08:00,3 09:00,12 10:00,21 11:00,9"
await '^5000,kept,t,f,1$' properties
dump >before.txt
refused 'weir upgrade' sql alpha "INSERT INTO parts VALUES (51, 'new')" --key alpha
await . at alpha prove "TABLE alpha.billed" -o before.weir
"$weir" backup --home alpha --to backup

say "a dry run, and a run without confirmation, change nothing"
await 'alpha, beta, delta, gamma' at alpha upgrade --dry-run
at alpha upgrade --dry-run --output json >plan.json
jq -e '[.from, .to, (.steps[0].notes | length > 0)] == [3, 4, true]' plan.json
await '^signs above_signs plain above_plain hourly$' \
	jq -r '[.outdated[] | select(.obstacle == null).name | ltrimstr("alpha.")] | join(" ")' plan.json
refused 'use --yes' at alpha upgrade </dev/null
refused 'nothing was changed' at alpha upgrade <<<n
refused 'admin key' at alpha upgrade --yes --key alpha
expect alpha "SELECT count(*) FROM weir_proposals" 0

say "alpha proposes, and is interrupted"
upgrade alpha
await 'proposal 1 has 1 of 3 required votes, and lacks those of beta, delta, gamma' cat alpha-upgrade.log
kill -9 "${run[alpha]}"
upgrade alpha beta
await 'Proposal 1 by alpha is open' cat beta-upgrade.log
await 'proposal 1 has 2 of 3 required votes, and lacks those of delta, gamma' cat alpha-upgrade.log
expect alpha "SELECT count(*) FROM weir_proposals" 1

say "the third vote comes after the proposed height, and a node is missing"
proposed=$(rows alpha "SELECT statement FROM weir_proposals" | sed 's/.*(4, \([0-9]*\),.*/\1/')
until (($(at alpha status --output json | jq .height) > proposed)); do
	sql alpha "CREATE SCHEMA IF NOT EXISTS public" --key alpha >/dev/null
done
stop delta
upgrade gamma
await 'waiting for these nodes to run a release that supports it: delta of delta' cat gamma-upgrade.log
expect alpha "SELECT state FROM weir_proposals WHERE id = 1" failed
stop beta && start beta delta # its run outlasts the restart
for org in beta alpha gamma; do wait "${run[$org]}"; done # the others would wait for beta for ever
for org in alpha beta gamma delta; do await "protocol +version $version" at $org status; done
cat alpha.out beta.out

say "every row and total is there, and the views that lose nothing are corrected"
dump | diff before.txt -
expect alpha "SELECT count(*), sum(s) FROM alpha.signs" 50,50
expect alpha "TABLE alpha.above_signs" 50,1
expect alpha "TABLE alpha.above_plain" 50
expect beta "TABLE beta.theirs" 50
expect alpha "$hours" "07:30,1 08:30,9 09:30,18 10:30,17"
await '^5000,kept,t,f,1$' properties
expect alpha "SELECT name FROM weir_views WHERE protocol_version = 3 ORDER BY 1" "above_gross billed calling counted paused"
expect alpha "SELECT state FROM weir_views WHERE name = 'paused'" suspended
"$weir" verify before.weir --trust alpha/config/genesis.json

say "a second run finds nothing to do, and prints statements that work"
at alpha upgrade >again.txt </dev/null
for line in 'nothing to do' 'billed: rows of alpha.charges have expired' 'paused: it is suspended' \
	'calling: it calls alpha.tiny' 'gross: it would also rebuild alpha.above_gross'; do
	await "$line" cat again.txt
done
at alpha upgrade --output json | jq -e '.steps == [] and .replaced == []'
at gamma upgrade --output json | jq -r '.outdated[] | select(.name | test("tiny|calling")).sql + ";"' >left.sql
at alpha sql <left.sql
expect alpha "TABLE alpha.calling" 50
refused 'cannot go back' at alpha upgrade --protocol 4
sql alpha "INSERT INTO parts VALUES (51, 'new'); INSERT INTO charges VALUES (100)"
expect beta "TABLE beta.theirs" 51
expect alpha "SELECT eur FROM alpha.billed" 6128.50

say "a successor of the old network has version 3, and is upgraded too"
stop alpha beta gamma delta
rm -r alpha beta gamma delta && unpack
"$weir" found --from backup alpha.org.json --home alpha
start alpha
await 'protocol +version 3' at alpha status
at alpha upgrade --yes
dump | diff before.txt -
expect alpha "TABLE alpha.above_signs" 50,1
say done
