package abcisim

import (
	"strings"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
)

// inserts is a change that inserts rows into a table of two integers.
func (x *script) inserts(table string, rows ...[2]int32) (*weirv1.Operation, []byte) {
	var ops []row.Op
	var vals [][]value.Datum
	for _, r := range rows {
		ops = append(ops, row.OpInsert)
		vals = append(vals, []value.Datum{value.NewInt4(r[0]), value.NewInt4(r[1])})
	}
	types := []value.Type{value.Of(value.Int4), value.Of(value.Int4)}
	payload := row.EncodeChanges(ops, batch.FromRows(types, vals, nil).Cols, len(rows))
	return tx.ChangeOp(tx.Spec{
		Relation: x.id(table), SchemaVersion: 1, Writer: "script", FirstSeq: 1,
		Rows: uint32(len(rows)), Payload: payload,
	}), payload
}

// TestOperationBehindADefinition: an append, a change or a suspension went by a definition that the
// same body had taken away, and stopped all validators.
func TestOperationBehindADefinition(t *testing.T) {
	x := withViews(t)
	x.stores(`CREATE STREAM s (n int); CREATE TABLE k (id int PRIMARY KEY, n int UNIQUE);
		CREATE MATERIALIZED VIEW y AS SELECT n FROM s`, "ok")
	x.work = 1000
	behind := func(text, want string, op *weirv1.Operation, payload []byte) {
		t.Helper()
		got := x.send([]*weirv1.Operation{tx.StatementOp(text), op}, payload)
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
	for _, c := range [][3]string{
		{"DROP STREAM s CASCADE", "DROP TABLE k", "does not exist"},
		{"ALTER STREAM s ADD COLUMN m int", "ALTER TABLE k ALTER n TYPE text", "was altered"},
		{"GRANT INSERT ON s TO fleet", "GRANT INSERT ON k TO fleet", "ok 1"},
	} {
		def := x.nodes[0].app.Snapshot().Catalog.Lookup("s")
		op, payload, _ := x.batchOf(def, [][]value.Datum{{value.NewInt4(1)}})
		behind(c[0], c[2], op, payload)
		op, payload = x.inserts("k", [2]int32{1, 1})
		behind(c[1], c[2], op, payload)
	}
	behind("DROP MATERIALIZED VIEW y", "does not exist", tx.SuspendOp(x.id("y"), "gone"), nil)
	x.staysLive()
}
