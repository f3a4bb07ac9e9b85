# The source of a link and of a light node is quiet, replaces its table, halts, disappears and forks.
source "${BASH_SOURCE%/*}/alerting.sh"
found alpha
found north south
machines light
for org in alpha north south; do start $org; done
for org in alpha north; do synced $org; done
cp north/.weir/config/tls.pem north.pem
create='CREATE TABLE rates (id int PRIMARY KEY); INSERT INTO rates VALUES (1)'
sql north "$create"
at north weir token create --role north >token
cat >alpha/.weir/config/links.toml <<END
north = {nodes = ["https://north.example:9348"], ca = "$PWD/north.pem", token = "$(<token)"}
END
header=$(at north weir link trust)
sql alpha "CREATE SERVER north FOREIGN DATA WRAPPER weir OPTIONS (trust '$header')"
sql alpha 'CREATE TABLE rates FROM NETWORK north TABLE north.rates'
at light weir light --trust "$header" --node https://north.example:9348 --tls-ca north.pem --max-lag 8s \
	--token token --metrics 0.0.0.0:9349 >light.log 2>&1 || true &
monitor alpha light
holds 'weir_link_rows_total == 1'
say "a quiet source is not stalled"
holds "weir_link_source_timestamp_seconds > $((EPOCHSECONDS + 7)) and on () absent(ALERTS)"

sql north "DROP TABLE rates; $create"
fires WeirLinkStopped
follow WeirLinkStopped paused
follow 'A paused link'
holds 'weir_link_state{state="active"}'

stop south
await prints 'No block for' at north weir status
fires WeirLinkStalled
follow WeirLinkStalled 'No block for'
fires WeirLightNodeStale
on=light failing='weir status$' follow WeirLightNodeStale 'No block for'
stop north
await prints refused at alpha weir link status
failing='weir status' follow WeirLinkStalled refused
for org in north south; do
	cp -a $org $org.copy
	start $org
done
holds 'absent(ALERTS)'

say "the source goes back to a copy, and signs other blocks"
stop light
sql north 'INSERT INTO rates VALUES (2)'
await prints '2 rows' sql alpha 'SELECT * FROM rates'
for org in north south; do stop $org; done
for org in north south; do
	rm -r $org
	mv $org.copy $org
	start $org
done
holds 'ALERTS{alertname="WeirLinkStopped", state="frozen"}'
follow WeirLinkStopped frozen
follow 'A frozen link'
holds 'weir_link_state{state="active"}'
say passed
