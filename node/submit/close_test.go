package submit

import (
	"errors"
	"testing"

	"weir/app"
	"weir/node/writepath"
	"weir/protocol"
)

// The sender sees the shutdown before the session does.
func TestShutdownDoesNotReportACommittedWriteAsCancelled(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	w := &write{Request: writepath.NewRequest[app.TxResult](
		Write{Role: "weir", Statements: []string{"INSERT INTO t VALUES (1)"}})}
	b.gate.Close()
	b.gate.sendAlone(w)
	if len(b.pool) != 1 {
		t.Fatal("the write has not reached the mempool")
	}
	_, err := w.Await(t.Context(), b.gate.ctx.Done())
	if _, unknown := errors.AsType[*writepath.UndecidedError](err); !unknown {
		t.Errorf("the write will commit, but the session gets: %v", err)
	}
}
