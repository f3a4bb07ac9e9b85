#!/usr/bin/env bash
# agreed_rules.sh WEIR: three organisations own a bill together, and one of them misses a recovery. Run
# it in an empty directory and a network namespace of its own.
source "$(dirname "$0")/common.sh"
export HOME=$PWD XDG_STATE_HOME=$PWD/state

declare -A slot=([alpha]=0 [beta]=1 [gamma]=2 [gamma2]=3) pid
at() { "$weir" "${@:2}" --home "$1"; }
new() {
	at "$1" org new --org "${1%2}" --address "127.0.0.1:2${slot[$1]}656" -o "$1.org.json" >/dev/null
	sed -i "s/:934\([789]\)/:9${slot[$1]}4\1/" "$1/config/weir.toml"
}
start() { for home; do "$weir" start --home "$home" 2>>"$home.log" & pid[$home]=$!; done; }
stop() { for home; do kill "${pid[$home]}" && wait "${pid[$home]}"; done; }
sql() { at "$1" sql -c "$2"; }
node=(--node https://127.0.0.1:9048 --tls-ca alpha/config/members.pem)
approve() { # PROPOSAL HOME...
	for home in "${@:2}"; do
		await "^ *$1\$" sql "$home" "SELECT id FROM weir_proposals"
		at "$home" vote yes "$1"
	done
}

say "gamma hands its view over"
for org in alpha beta gamma; do new $org; done
"$weir" found --example | sed -e "s/^genesis_time = .*/genesis_time = $(date -u +%FT%TZ)/" \
	-e 's/^protocol_version.*/protocol_version = 4/' -e 's/, "delta"//' \
	-e 's/^# checkpoint_blocks.*/checkpoint_blocks = 10/' >network.toml
for org in alpha beta gamma; do at $org found network.toml ./*.org.json >/dev/null; done
cp alpha/config/genesis.json old.json
start alpha beta gamma
await CREATE sql gamma "CREATE TABLE IF NOT EXISTS usage (month date, kwh int)"
sql gamma "INSERT INTO usage VALUES ('2026-01-01', 10);
	CREATE MATERIALIZED VIEW due AS SELECT month, 3 * sum(kwh) AS eur FROM usage GROUP BY month"
meter=$(at gamma keys add meter --output json | jq -r .public)
at gamma sql --key admin --role gamma -c "CREATE ROLE meter; CALL add_key('meter', '$meter', '*')"
sql gamma "GRANT INSERT ON usage TO meter"
measure() { at gamma sql "${node[@]}" --key meter --role meter -c "INSERT INTO gamma.usage VALUES ('2026-01-01', $1)"; }
printf '\xef\xbb\xbf%s\r\n' "CREATE ROLE clearing JOINT (alpha, beta, gamma);
	ALTER MATERIALIZED VIEW gamma.due OWNER TO clearing;
	CALL create_closing_view('bills', 'gamma.due', 'month');
	GRANT SELECT ON bills, bills_adjustments TO PUBLIC" >rules.sql
at gamma vote propose --script rules.sql
await 'ALTER MATERIALIZED VIEW gamma.due OWNER' at alpha vote list
await '^weir_proposals_awaiting.* 1$' curl -s http://127.0.0.1:9049/metrics
refused 'does not have that digest' at alpha vote yes 1 --digest 00
approve 1 alpha beta
await ' 30$' sql gamma "TABLE clearing.bills"
refused 42501 sql gamma "CREATE OR REPLACE MATERIALIZED VIEW due AS SELECT month, 6 * sum(kwh) AS eur FROM usage GROUP BY 1"

say "a closed period stays"
at alpha vote propose --for clearing "CALL close_period('bills', '2026-01-01')"
approve 2 beta gamma
measure 1
await ' 3$' sql alpha "TABLE clearing.bills_adjustments"
at alpha prove "TABLE clearing.bills" -o bill.weir
await ' 30$' "$weir" verify bill.weir --trust old.json --approved-by beta
hash=$("$weir" verify bill.weir --trust old.json --output json | jq -r .rules.hash)
refused 'other definitions' "$weir" verify bill.weir --trust old.json --rules "$(tr 0-9 1-90 <<<"$hash")"

say "a light node pins the rules"
at alpha token create --role alpha >alpha.token
"$weir" light "${node[@]}" --token alpha.token --pg '' --http 127.0.0.1:7348 --home light --trust old.json --rules "$hash" \
	2>light.log & pid[light]=$!
ask() { "$weir" sql --node http://127.0.0.1:7348 --token light/light/password -c "$1"; }
await ' 30$' ask "TABLE clearing.bills"
refused 'other definitions' ask "TABLE gamma.due"
stop light

say "gamma is left out of a recovery"
stop gamma alpha beta
at alpha backup --to last
await 'gamma is absent' at alpha found --from last alpha.org.json beta.org.json
at beta found --from last alpha.org.json beta.org.json --replace >/dev/null
cp alpha/config/genesis.json new.json
start alpha beta
await CREATE sql alpha "CREATE TABLE IF NOT EXISTS notes (n int)"
refused 'left out of a recovery' measure 2
at alpha vote propose --for clearing "DROP MATERIALIZED VIEW bills_adjustments"
approve 3 beta
await 'open .*\{gamma\}' sql beta "SELECT state, missing FROM weir_proposals JOIN weir_scripts ON id = proposal"
at alpha prove "TABLE clearing.bills" -o bill.weir
await 'approved by alpha, beta, gamma in proposal 1' "$weir" verify bill.weir --trust new.json --rules "$hash"

say "it returns with a new admin key"
new gamma2
at alpha vote admit gamma2.org.json
approve 4 beta
await 'gamma .*member' sql alpha "TABLE weir_orgs"
refused 'does not belong' at gamma sql "${node[@]}" --key admin --role gamma -c "DROP TABLE usage CASCADE"
at gamma2 org register gamma2.org.json "${node[@]}"
at gamma2 sql "${node[@]}" --key admin --role gamma -c "INSERT INTO usage VALUES ('2026-01-01', 4)"
measure 2
await ' 21$' sql alpha "TABLE clearing.bills_adjustments"
await 'vote is recorded' at gamma2 vote yes 3 --org gamma "${node[@]}" # alpha's node has no credentials for it
await passed sql alpha "SELECT state FROM weir_proposals WHERE id = 3"
say done
