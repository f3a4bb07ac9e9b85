package execute_test

import (
	"fmt"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
	"weir/testnet/abcisim"
)

// TestOverBudgetViewStopsMidStatement covers a block with thousands of statements that each cause
// work for a view. The view is suspended during the statement that exceeds its budget, and that
// statement is still applied.
func TestOverBudgetViewStopsMidStatement(t *testing.T) {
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
