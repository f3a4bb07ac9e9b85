# Functions for all drills. A drill runs in an empty directory, in its own network, mount and PID
# namespaces, with weir and its peers on the PATH. $CHECKOUT is the repository.
set -eEu -o pipefail
: "${WEIR_SANDBOX:?run scripts/drills}"
export HOME=$PWD
ip link set lo up
exec 3>&1
trap 'echo "failed at ${BASH_SOURCE[0]}:$LINENO: $BASH_COMMAND" >&3' ERR
trap '(($? == 0)) || tail -n 12 "$HOME"/*.log | cut -c -300 >&3' EXIT

say() { echo "== $SECONDS s: $*"; }

# await COMMAND...: repeats the command until it succeeds.
await() {
	local end=$((SECONDS + ${WEIR_DRILL_PATIENCE:-300}))
	until "$@" >"$HOME/await.log" 2>&1; do
		((SECONDS < end)) || { echo "waited in vain for: $*" && exit 1; }
		sleep 0.3
	done
}

run_steps() (source steps.sh)

not() { ! "$@"; }

# prints PATTERN COMMAND...: succeeds if the command prints the pattern, whatever its status.
prints() {
	local out
	out=$("${@:2}" 2>&1 || true)
	grep -qE -- "$1" <<<"$out" || { echo "no '$1' in: $out" && return 1; }
}

# follow HEADING [PATTERN...]: runs the sh blocks under a heading of $page, saves the files that it
# introduces with "as `NAME`:", and expects the patterns in the output. The command that starts with
# $failing must fail, and all others succeed.
follow() {
	local pattern
	say "following $1"
	awk -v heading="$1" '
		!fenced && /^#+ / { sub(/^#+ /, ""); inside = $0 == heading; next }
		/^```/ {
			if (file) print "END_OF_FILE"
			fenced = !fenced
			file = inside && fenced && match(before, /as `[^`]+`:$/)
			if (file) print "cat >" substr(before, RSTART + 4, RLENGTH - 6) " <<\\END_OF_FILE"
			copy = file || inside && $0 == "```sh"
			before = ""
			next
		}
		copy
		NF { before = $0 }' "$CHECKOUT/docs/operations/$page" >steps.sh
	[[ -s steps.sh ]]
	[[ -z ${failing:-} ]] || sed -i "/^$failing/s/.*/if &; then exit 1; fi/" steps.sh
	rm -f steps.log # a process from the last steps may still write to it
	run_steps >steps.log 2>&1
	cat steps.log
	for pattern in "${@:2}"; do prints "$pattern" cat steps.log; done
}
