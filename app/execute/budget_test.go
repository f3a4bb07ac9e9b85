package execute_test

import (
	"fmt"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
	"weir/testnet/abcisim"
)

// TestASpentViewStopsWithTheStatement: a block may hold thousands of statements that each make a
// view work. One that has spent its budget stops in the midst of the one that is too much, which
// applies all the same.
func TestASpentViewStopsWithTheStatement(t *testing.T) {
	x := abcisim.NewScript(t,
		"version=2 step_rows=8192 step_debt=799 view_work=24577 backfill_rows=1")
	x.Exec("CREATE TABLE t (k int PRIMARY KEY);"+
		"CREATE MATERIALIZED VIEW v AS SELECT k, k + 1 AS n FROM t", false)
	var block [][]byte
	for i := range 10 { // each costs the view 6,015 units
		op := tx.StatementOp(fmt.Sprintf("INSERT INTO t SELECT generate_series(%d, %d)",
			1000*i+1, 1000*i+1000))
		block = append(block, x.Sign([]*weirv1.Operation{op}, nil))
	}
	x.SkipChecks = true
	x.Block(block)
	snap := x.Snapshot()
	for name, want := range map[string]int{"t": 10_000, "v": 1000} {
		if got := x.StoredRows(name); got != want {
			t.Errorf("%s has %d rows, want %d", name, got, want)
		}
	}
	if st, _ := snap.Status(snap.Catalog.Lookup("v").ID); st.State != catalog.Suspended {
		t.Errorf("the view has state %d", st.State)
	}
}
