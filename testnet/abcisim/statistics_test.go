package abcisim

import (
	"fmt"
	"testing"

	"weir/stream/optimize"
)

// TestEstimatesFollowTheData checks the row counts and samples of a snapshot, for a small table, a
// large one and a stream, and that a sample is renewed when its relation grows.
func TestEstimatesFollowTheData(t *testing.T) {
	x := networkOf(t, 3)
	x.SkipChecks = true
	check := func(text string, want float64) {
		t.Helper()
		snap := x.Snapshot()
		p := queryAs(t, snap, text, x.reading()).Plan
		if got := optimize.NewEstimator(snap.Env().Statistics).Rows(p); got < want/2 || got > 2*want {
			t.Errorf("%s: estimated %.0f rows, want about %.0f", text, got, want)
		}
	}
	x.mustExec("CREATE TABLE t (id int PRIMARY KEY, k int)", "CREATE STREAM s (k int)")
	check("SELECT * FROM t WHERE k = 1", 1)
	check("SELECT * FROM s WHERE k = 1", 1)
	x.mustExec("INSERT INTO t SELECT i, i % 4 FROM generate_series(1, 400) i")
	check("SELECT * FROM t WHERE k = 1", 100)
	x.mustExec("INSERT INTO t SELECT i, 10 + i % 50 FROM generate_series(401, 20000) i")
	check("SELECT * FROM t WHERE k >= 35", 9800)
	check("SELECT DISTINCT k FROM t", 54)
	for k := range 4 {
		x.mustExec(fmt.Sprintf("INSERT INTO s SELECT %d FROM generate_series(1, 1500)", k))
	}
	check("SELECT * FROM s WHERE k = 3", 1500)
}
