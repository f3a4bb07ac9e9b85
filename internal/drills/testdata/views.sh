# Views, producers, queries and a gateway fail.
source "${BASH_SOURCE%/*}/alerting.sh"
found alpha
machines edge
configure alpha 'queries = {query_mib = 8, spill_mib = 1}'
start alpha
synced alpha
at alpha weir token create --role alpha >token
cat >edge.toml <<END
source = [{name = "alpha", from = "http:8080", frame = "json", to = ["readings"], wait = "0s"}]
[network.n]
nodes = ["https://alpha.example:9348"]
role = "alpha"
keys = "$PWD/alpha/.weir/keys"
tls_ca = "$PWD/alpha/.weir/config/tls.pem"
token_file = "$PWD/token"
END
at edge weir edge run edge.toml --metrics 0.0.0.0:9349 >edge.log 2>&1 &
post() { at edge curl -fsS -d "{\"ts\": \"2026-01-01T00:00:00Z\", \"kwh\": $1}" http://127.0.0.1:8080; }
await post 1
monitor alpha edge

fires WeirGatewayBlocked
await prints 'does not exist' at edge weir edge status
on=edge follow WeirGatewayBlocked 'does not exist'
sql alpha "CREATE STREAM readings (ts timestamptz, kwh int CHECK (kwh > 0), WATERMARK FOR ts AS ts - INTERVAL '1 second');
	CREATE MATERIALIZED VIEW hourly AS SELECT window_end, sum(kwh) FROM TUMBLE(readings, ts, INTERVAL '1 hour')
	GROUP BY window_end EMIT ON WINDOW CLOSE"
ends WeirGatewayBlocked
fires WeirViewLags
follow WeirViewLags 'a later readings.ts'

sql alpha 'ALTER MATERIALIZED VIEW hourly SUSPEND'
while [[ ! -e enough ]]; do
	post -1
	sql alpha 'SELECT count(DISTINCT md5(n::text)) FROM generate_series(1, 400000) n' >>query.log 2>&1 || sleep 0.3
done &
fires WeirViewSuspended
follow WeirViewSuspended GOVERNED
fires WeirRowsRejected
follow WeirRowsRejected CHECK
fires WeirStatementsFail
follow WeirStatementsFail 'failed"} [1-9]'
touch enough
follow WeirInternalError # only a bug could raise this alert
holds 'absent(ALERTS)'

say "the gateway also notices a network that is away"
stop alpha
post 1
fires WeirGatewayBlocked
say passed
