# The start of the scripts that run nodes.
set -euo pipefail
weir=$1
ip link set lo up
trap 'status=$?; kill $(jobs -p) 2>/dev/null || true; wait; ((status == 0)) || tail -n 6 ./*.log' EXIT

say() { echo "== $SECONDS s: $*"; }
await() { # PATTERN COMMAND...
	local out end=$((SECONDS + 120))
	while ((SECONDS < end)); do
		out=$("${@:2}" 2>&1) || true
		grep -E -m1 -- "$1" <<<"$out" && return
		sleep 0.1
	done
	echo "${*:2} never prints $1: $out" && exit 1
}
refused() { # PATTERN COMMAND...
	local out
	if out=$("${@:2}" 2>&1) || ! grep -E -- "$1" <<<"$out"; then
		echo "${*:2} is not refused with $1: $out" && exit 1
	fi
}
