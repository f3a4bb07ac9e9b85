#!/usr/bin/env bash
# one_machine.sh WEIR: three organisations found a network on one machine, with consecutive peer ports,
# and take their first steps. Run it in an empty directory and a network namespace of its own.
set -euo pipefail
weir=$1
ip link set lo up
trap 'status=$?; kill $(jobs -p) 2>/dev/null; wait; ((status == 0)) || tail -n 5 ./*.log' EXIT

port=26656
for org in alpha beta gamma; do
	"$weir" org new --org "$org" --address "127.0.0.1:$((port++))" --home "$org" >/dev/null
done
"$weir" found --example | sed -e "s/^genesis_time = .*/genesis_time = $(date -u +%FT%TZ)/" \
	-e 's/^organisations = .*/organisations = ["alpha", "beta", "gamma"]/' >network.toml
for org in alpha beta gamma; do
	"$weir" found network.toml ./*.org.json --home "$org" >/dev/null
done
for org in alpha beta gamma; do
	"$weir" start --home "$org" 2>"$org.log" &
done

pg_port() { sed -n "s/^pg = .*:\([0-9]*\).*/\1/p" "$1/config/weir.toml"; }
for org in alpha beta gamma; do
	for _ in $(seq 600); do
		"$weir" sql --home "$org" -c "CREATE TABLE IF NOT EXISTS t (id int PRIMARY KEY, who text)" \
			>/dev/null 2>&1 && break
		sleep 0.2
	done
	"$weir" sql --home "$org" -c "BEGIN; INSERT INTO t VALUES (1, 'rolled back'); ROLLBACK;
		INSERT INTO t VALUES (2, '$org writes'); REVOKE SELECT ON t FROM PUBLIC" >/dev/null
	"$weir" sql --home "$org" -c "SELECT who FROM t"

	echo secret | "$weir" passwd "$org" --home "$org" >/dev/null
	PGPASSWORD=secret psql -XAt -c "SELECT 'psql verifies ' || current_user" "host=127.0.0.1 \
		port=$(pg_port "$org") user=$org dbname=weir sslmode=verify-full sslrootcert=alpha/config/members.pem"
	python3 - "$(($(pg_port "$org") + 1))" "$org" <<-END
		import socket, ssl, sys
		context = ssl.create_default_context(cafile="alpha/config/members.pem")
		context.verify_flags |= ssl.VERIFY_X509_STRICT  # the default since Python 3.13
		context.wrap_socket(socket.create_connection(("127.0.0.1", int(sys.argv[1]))), server_hostname="127.0.0.1")
		print("Python verifies", sys.argv[2])
	END
done

beta=(--home alpha --role beta --node "https://127.0.0.1:$(($(pg_port beta) + 1))")
"$weir" sql "${beta[@]}" -c "INSERT INTO t VALUES (3, 'without a password')" 2>&1 && exit 1
PGPASSWORD=secret "$weir" sql "${beta[@]}" -c "INSERT INTO t VALUES (3, 'with a password')"
