package submit

import (
	"fmt"
	"testing"

	"weir/app"
	"weir/app/protocol"
	"weir/app/tx"
	"weir/node/writepath"
)

// run writes statements, and returns what became of them and how many bodies it took.
func (b *byHand) run(statements ...string) (rej *tx.Reject, bodies int) {
	b.t.Helper()
	before := b.bodies
	var err error
	b.blocksUntil(func() {
		_, err = b.gate.Write(b.t.Context(), Write{Role: "weir", Statements: statements})
	})
	if rej = tx.AsReject(err); rej == nil && err != nil {
		b.t.Fatal(err)
	}
	return rej, b.bodies - before
}

// TestMoreWorkIsDeclared: a statement that needs more than its first body declares is signed anew,
// and nobody sees that. Rows that stand in the text need one body, however many they are.
func TestMoreWorkIsDeclared(t *testing.T) {
	b := newByHand(t, protocol.Newest)
	for _, c := range []struct {
		text   string
		bodies int
	}{
		{"INSERT INTO t VALUES (1)", 1},
		{"INSERT INTO t SELECT generate_series(10, 1000)", 2},
		{"INSERT INTO t SELECT generate_series(10000, 20000)", 3},
		{"DELETE FROM t WHERE id = 1", 1},
		{"DELETE FROM t WHERE id > 10", 3},
	} {
		if rej, bodies := b.run(c.text); rej != nil || bodies != c.bodies {
			t.Errorf("%s: %v, in %d bodies, not %d", c.text, rej, bodies, c.bodies)
		}
	}
	many := "INSERT INTO t VALUES (1000000)"
	for i := range 4000 {
		many += fmt.Sprintf(",(%d)", 2_000_000+i)
	}
	if rej, bodies := b.run(many); rej != nil || bodies != 1 {
		t.Errorf("4,001 rows: %v, in %d bodies", rej, bodies)
	}
}

// TestTooMuchWorkIsRefused: what a whole block cannot do is not tried for ever.
func TestTooMuchWorkIsRefused(t *testing.T) {
	b := newByHand(t, protocol.Newest)
	w := &write{Request: writepath.NewRequest[app.TxResult](Write{
		Statements: []string{"DELETE FROM t"},
	})}
	for tries := 1; ; tries++ {
		r := app.TxResult{Rejected: tx.Rejectf(tx.CodeBlockWork, "too little")}
		if b.gate.declareMore(w, &r) {
			continue
		}
		if tries != 4 || w.work != b.app.Snapshot().TxLimits().Work-1 || r.Rejected.Hint == "" {
			t.Errorf("after %d tries %d units: %+v", tries, w.work, r.Rejected)
		}
		return
	}
}
