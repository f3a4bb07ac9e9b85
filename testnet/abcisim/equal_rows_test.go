package abcisim

import (
	"testing"

	"weir/app/rules"
)

// TestEqualRowsCountAsWork: the rows that are equal under a deferred constraint took memory by the
// square of their number, 40 GB for 100,000, and counted once each.
func TestEqualRowsCountAsWork(t *testing.T) {
	x := restarting(t, rules.Stable)
	x.stores("CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE DEFERRABLE)", "ok")
	x.work = 20_000
	x.stores("INSERT INTO t SELECT generate_series(1, 1000), 1", "23505")
	x.stores("INSERT INTO t SELECT generate_series(1, 4000), 1", "units of work")
}
