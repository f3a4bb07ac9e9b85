package submit

import (
	"fmt"
	"testing"

	"weir/app"
	"weir/app/tx"
	"weir/node/writepath"
	"weir/protocol"
)

// run writes statements, and returns their rejection, if any, and the number of transactions that
// were needed.
func (b *manualChain) run(statements ...string) (rej *tx.Reject, txns int) {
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

// TestMoreWorkIsDeclared checks that a statement which needs more work than first declared is
// signed again transparently. Rows that are written in the statement's text need only one attempt,
// however many there are.
func TestMoreWorkIsDeclared(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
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
		if rej, txns := b.run(c.text); rej != nil || txns != c.bodies {
			t.Errorf("%s: %v, in %d bodies, not %d", c.text, rej, txns, c.bodies)
		}
	}
	many := "INSERT INTO t VALUES (1000000)"
	for i := range 4000 {
		many += fmt.Sprintf(",(%d)", 2_000_000+i)
	}
	if rej, txns := b.run(many); rej != nil || txns != 1 {
		t.Errorf("4,001 rows: %v, in %d bodies", rej, txns)
	}
}

// TestTooMuchWorkIsRefused checks that a statement which exceeds the work of an entire block is not
// retried forever.
func TestTooMuchWorkIsRefused(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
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
