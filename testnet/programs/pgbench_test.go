package programs

import (
	"os"
	"regexp"
	"strconv"
	"testing"
)

const pgbench = "/usr/lib/postgresql/15/bin/pgbench"

var processed = regexp.MustCompile(`number of transactions actually processed: (\d+)/`)

// TestPgbench initialises pgbench's tables twice, and runs its default script, whose transactions
// add one amount to an account, a teller, a branch and the history.
func TestPgbench(t *testing.T) {
	if _, err := os.Stat(pgbench); err != nil {
		t.Skip("pgbench is not installed: run scripts/peers")
	}
	d := startDev(t)
	for range 2 {
		d.run(t, "", pgbench, "--initialize", "--quiet")
		d.expect(t, `SELECT (SELECT count(*) FROM pgbench_accounts),
			(SELECT count(*) FROM pgbench_tellers), (SELECT count(*) FROM pgbench_branches),
			(SELECT count(*) FROM pg_index WHERE indisprimary AND indrelid IN
				(SELECT oid FROM pg_class WHERE relname LIKE 'pgbench%'))`, "100000|10|1|3")
	}
	total := 0
	for _, args := range [][]string{
		{},
		{"--no-vacuum", "--protocol=prepared"},
		{"--no-vacuum", "--protocol=extended", "--client=4", "--transactions=5", "--max-tries=1000"},
	} {
		out := d.run(t, "", pgbench, args...)
		match := processed.FindStringSubmatch(out)
		if match == nil {
			t.Fatalf("pgbench %v:\n%s", args, out)
		}
		n, _ := strconv.Atoi(match[1])
		total += n
	}
	if total != 40 {
		t.Errorf("pgbench processed %d transactions, not 40", total)
	}
	d.expect(t, `SELECT count(*), sum(delta) = (SELECT sum(abalance) FROM pgbench_accounts),
		sum(delta) = (SELECT sum(tbalance) FROM pgbench_tellers),
		sum(delta) = (SELECT sum(bbalance) FROM pgbench_branches) FROM pgbench_history`, "40|t|t|t")
}
