package submit

import (
	"errors"
	"fmt"
	"runtime"
	"testing"

	"weir/node/writepath"
)

// The sender and the session race to see that the gateway has closed, hence the repetitions.
func TestShutdownDoesNotReportACommittedWriteAsCancelled(t *testing.T) {
	b := newManualChain(t, 2)
	for i := range 200 {
		w := Write{Role: "weir", Statements: []string{fmt.Sprintf("INSERT INTO t VALUES (%d)", i)}}
		if i%4 == 0 {
			w = Write{Role: "weir", Rows: []Rows{b.rows("a", &i)}}
		}
		g := b.gateway("n")
		go func() {
			for sent := false; !sent && g.ctx.Err() == nil; runtime.Gosched() {
				b.mu.Lock()
				sent = len(b.pool) > 0
				b.mu.Unlock()
			}
			g.Close()
		}()
		_, err := g.Write(t.Context(), w)
		if _, unknown := errors.AsType[*writepath.UndecidedError](err); !unknown {
			t.Fatalf("write %d is in the mempool, but the session gets: %v", i, err)
		}
		b.block()
	}
}
