package writeset_test

import (
	"strings"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/value"
	"weir/testnet/abcisim"
)

// TestOperationAfterDDL is a regression test: an append, a change or a suspension used a definition
// that the same transaction had removed, and crashed all validators.
func TestOperationAfterDDL(t *testing.T) {
	x := abcisim.WithViews(t)
	x.ExecAndRestart(`CREATE STREAM s (n int); CREATE TABLE k (id int PRIMARY KEY, n int UNIQUE);
		CREATE MATERIALIZED VIEW y AS SELECT n FROM s`, "ok")
	x.DeclaredWork = 1000
	behind := func(text, want string, op *weirv1.Operation, payload []byte) {
		t.Helper()
		got := x.Send([]*weirv1.Operation{tx.StatementOp(text), op}, payload)
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
	for _, c := range [][3]string{
		{"DROP STREAM s CASCADE", "DROP TABLE k", "does not exist"},
		{"ALTER STREAM s ADD COLUMN m int", "ALTER TABLE k ALTER n TYPE text", "was altered"},
		{"GRANT INSERT ON s TO fleet", "GRANT INSERT ON k TO fleet", "ok 1"},
	} {
		def := x.Snapshot().Catalog.Lookup("s")
		op, payload, _ := x.AppendOp(def, [][]value.Datum{{value.NewInt4(1)}})
		behind(c[0], c[2], op, payload)
		op, payload = x.InsertOp("k", [2]int32{1, 1})
		behind(c[1], c[2], op, payload)
	}
	behind("DROP MATERIALIZED VIEW y", "does not exist", tx.SuspendOp(x.RelationID("y"), "gone"), nil)
	x.RequireViewsLive()
}
