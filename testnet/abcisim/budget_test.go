package abcisim

import (
	"fmt"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
)

// TestASpentViewStopsWithTheStatement: a block may hold thousands of statements that each make a
// view work. One that has spent its budget stops in the midst of the one that is too much, which
// applies all the same.
func TestASpentViewStopsWithTheStatement(t *testing.T) {
	x := newScript(t, &datadriven.TestData{Cmd: "network", CmdArgs: []datadriven.CmdArg{
		{Key: "version", Vals: []string{"2"}},
		{Key: "step_rows", Vals: []string{"8192"}},
		{Key: "step_debt", Vals: []string{"799"}},
		{Key: "view_work", Vals: []string{"24577"}},
		{Key: "backfill_rows", Vals: []string{"1"}},
	}})
	x.exec("CREATE TABLE t (k int PRIMARY KEY);"+
		"CREATE MATERIALIZED VIEW v AS SELECT k, k + 1 AS n FROM t", false)
	var block [][]byte
	for i := range 10 { // each costs the view 6,015 units
		op := tx.StatementOp(fmt.Sprintf("INSERT INTO t SELECT generate_series(%d, %d)",
			1000*i+1, 1000*i+1000))
		block = append(block, x.sign([]*weirv1.Operation{op}, nil))
	}
	x.now = x.now.Add(time.Second)
	if err := x.execute(block); err != nil {
		t.Fatal(err)
	}
	snap := x.nodes[0].app.Snapshot()
	for name, want := range map[string]int{"t": 10_000, "v": 1000} {
		rows, err := contents(snap, snap.Catalog.Lookup(name))
		if err != nil || len(rows) != want {
			t.Errorf("%s has %d rows, want %d: %v", name, len(rows), want, err)
		}
	}
	if st, _ := snap.Status(snap.Catalog.Lookup("v").ID); st.State != catalog.Suspended {
		t.Errorf("the view has state %d", st.State)
	}
}
