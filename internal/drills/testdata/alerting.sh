# Functions for the drills of runbooks.md. Each machine is a network namespace with its own $HOME.
source "${BASH_SOURCE%/*}/common.sh"
page=runbooks.md
mount -t tmpfs tmpfs /run
echo 127.0.0.1 localhost >hosts
mount --bind hosts /etc/hosts
ip link add name lan type bridge
ip address add 10.77.0.254/24 dev lan
ip link set lan up

# machines NAME...: creates machines, which are reachable as NAME.example.
machines() {
	local name address
	for name; do
		address=10.77.0.$(wc -l <hosts)
		echo "$address $name.example" >>hosts
		mkdir "$name"
		ip netns add "$name"
		ip link add name "$name" up master lan type veth peer name eth0 netns "$name"
		ip -n "$name" address add "$address/24" dev eth0
		ip -n "$name" link set eth0 up
		ip -n "$name" link set lo up
	done
}

at() { HOME=$PWD/$1 nsenter "--net=/run/netns/$1" "${@:2}"; }
run_steps() { at "${on:-alpha}" timeout 600 bash -e -o pipefail steps.sh; }
sql() { at "$1" weir sql -c "$2"; }
start() { at "$1" weir start >>"$1.log" 2>&1 || true & }
synced() { await at "$1" curl -fsS http://127.0.0.1:9349/readyz; }

# stop MACHINE: kills the processes that the drill has started on a machine.
stop() {
	ip netns pids "$1" | xargs -r kill -KILL
	await not prints . ip netns pids "$1"
}

# configure MACHINE TOML: merges settings into weir.toml, in place of those of the last call.
configure() { at "$1" weir provision --settings /dev/stdin <<<"listen.metrics = '0.0.0.0:9349'"$'\n'"$2"; }

# found ORGANISATION...: founds a network, with a machine for each organisation.
found() {
	local org
	machines "$@"
	printf '%s\n' "name = '$1'" 'genesis_time = 2026-01-01T00:00:00Z' 'policy = "authority"' \
		"organisations = [$(printf '"%s",' "$@")]" 'protocol_version = 4' >network.toml
	for org; do at "$org" weir org new --org "$org" --address "$org.example:26656"; done
	for org; do
		at "$org" weir found network.toml "${@/%/.org.json}" --home "$org/.weir"
		configure "$org" ''
	done
	rm ./*.org.json
} >>found.out 2>&1

# monitor MACHINE...: runs Prometheus with the published rules, but with seconds instead of minutes.
# alerts_test.yml tests the real durations.
monitor() {
	sed -E '/^ +for:/d; s/\[[0-9]+m\]/[3s]/g; s/> (30|100|300|900)\b/> 6/' \
		"$CHECKOUT/docs/operations/grafana/alerts.yml" >alerts.yml
	cat >prometheus.yml <<-END
		global: {scrape_interval: 1s, evaluation_interval: 500ms}
		rule_files: [alerts.yml]
		scrape_configs: [{job_name: weir, static_configs: [{targets: [$(printf '"%s.example:9349",' "$@")]}]}]
	END
	prometheus --config.file prometheus.yml --web.listen-address 127.0.0.1:9090 \
		--storage.tsdb.path /run/prometheus >prometheus.out 2>&1 &
	holds "sum(up) == $#"
}

holds() { await prints '"value"' curl -sS http://127.0.0.1:9090/api/v1/query --data-urlencode "query=$1"; }
fires() { holds "ALERTS{alertname='$1'}"; }
ends() { holds "absent(ALERTS{alertname='$1'})"; }
