package submit

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"weir/app"
	"weir/node/writepath"
	"weir/protocol"
)

// wantStatus fails the test unless a gateway reports the given status for a transaction.
func wantStatus(t *testing.T, g *Gateway, what string, id uint64, want string) {
	t.Helper()
	if got, err := g.TxnStatus(t.Context(), id); err != nil || got != want {
		t.Errorf("%s is %q, want %q: %v", what, got, want, err)
	}
}

// blocks commits n blocks.
func (b *manualChain) blocks(n int) {
	for range n {
		b.block()
	}
}

// settled marks a gateway's node as caught up, as Submitter.Run does.
func (b *manualChain) settled(g *Gateway) {
	b.t.Helper()
	ctx, cancel := context.WithCancel(b.t.Context())
	defer cancel()
	go g.sub.Run(ctx)
	b.blocksUntil(func() {
		for g.sub.since.Load() == 0 && ctx.Err() == nil {
			time.Sleep(time.Millisecond)
		}
	})
}

// TestLostAnswerIsKnownAtEveryNode checks that a client that received SQLSTATE 08007 can find the
// outcome at the same node, at another node, and after a restart.
func TestLostAnswerIsKnownAtEveryNode(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	lose := func(stream string, v *int) uint64 {
		t.Helper()
		for wait := 100 * time.Millisecond; ; wait *= 4 { // a slow machine may not have sent it yet
			_, err := b.insert(t.Context(), stream, v, wait)
			if u, ok := errors.AsType[*writepath.UndecidedError](err); ok {
				return u.ID
			}
			if wait > 5*time.Second {
				t.Fatalf("without blocks: %v", err)
			}
		}
	}
	applied, refused := lose("b", new(int)), lose("a", nil) // the column of a is NOT NULL
	b.set(true, false)
	lost := lose("b", new(int))
	b.set(false, false)
	nodes := map[string]*Gateway{
		"the node": b.gate, "another node": b.gateway("other"), "the restarted node": b.gateway("n"),
	}
	for name, g := range nodes {
		for _, id := range []uint64{applied, refused, lost} {
			wantStatus(t, g, "without a block, at "+name, id, writepath.InProgress)
		}
	}
	b.block()
	for name, g := range nodes {
		wantStatus(t, g, "what has applied, at "+name, applied, writepath.Committed)
		wantStatus(t, g, "what was refused, at "+name, refused, writepath.Aborted)
		wantStatus(t, g, "what no block has yet, at "+name, lost, writepath.InProgress)
	}
	b.blocks(ValidBlocks - 1)
	for name, g := range nodes {
		wantStatus(t, g, "what was lost, at "+name, lost, writepath.Aborted)
		wantStatus(t, g, "a number of nobody, at "+name, 77, "")
	}
	b.mu.Lock()
	b.kept = map[int64]decided{}
	b.mu.Unlock()
	for _, g := range nodes {
		wantStatus(t, g, "what is in no kept block", applied, "")
	}
}

// TestSecretNonceKeepsTheID checks that on protocol version 4, where random values follow from the
// nonce, that is not the ID, and other nodes still find the transaction.
func TestSecretNonceKeepsTheID(t *testing.T) {
	b := newManualChain(t, 4)
	other, id := b.gateway("other"), b.gate.Number(true)
	b.blocksUntil(func() {
		w := Write{Role: "weir", Statements: []string{"INSERT INTO t VALUES (1)"}, TxnID: id}
		if _, err := b.gate.Write(t.Context(), w); err != nil {
			t.Error(err)
		}
	})
	wantStatus(t, other, "a transaction", id, writepath.Committed)
	for h := int64(1); h <= int64(b.gate.height()); h++ {
		results, _, _ := b.gate.sub.chain.Results(h)
		for _, r := range results {
			if r.Info == app.NonceInfo(id) {
				t.Error("the nonce is the ID")
			}
		}
	}
}

// TestNumberIsKnownBeforeCommit checks that a transaction is sent with the ID that it reserved, and
// that the nodes report its status.
func TestNumberIsKnownBeforeCommit(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	other := b.gateway("other")
	b.settled(b.gate)
	b.block()
	sent, ended := b.gate.Number(true), b.gate.Number(true)
	wantStatus(t, b.gate, "an open block", sent, writepath.InProgress)
	wantStatus(t, other, "an open block of another node", sent, writepath.InProgress)
	b.gate.Forget(ended)
	wantStatus(t, b.gate, "a block that was rolled back", ended, writepath.Aborted)
	wantStatus(t, other, "one of another node", ended, writepath.InProgress)
	wantStatus(t, other, "a query", b.gate.Number(false), writepath.Committed)

	b.blocksUntil(func() {
		w := Write{Role: "weir", Rows: []Rows{b.rows("b", new(int))}, TxnID: sent}
		if _, err := b.gate.Write(t.Context(), w); err != nil {
			t.Error(err)
		}
	})
	wantStatus(t, b.gate, "a committed block", sent, writepath.Committed)
	wantStatus(t, other, "one of another node", sent, writepath.Committed)
	b.blocks(StatusSearchBlocks)
	wantStatus(t, other, "a block that was rolled back, in the end,", ended, writepath.Aborted)
}

// TestNumberedRowsDoNotWaitForEachOther checks that inserts with reserved IDs do not share a
// transaction, but that many still fit in one block. An ID stays open until its write is decided,
// even if the session has stopped waiting.
func TestNumberedRowsDoNotWaitForEachOther(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	b.settled(b.gate)
	b.block()
	const sessions = 40
	numbers, bodies := make([]uint64, sessions), b.bodies
	write := func(i int, wait time.Duration) error {
		numbers[i] = b.gate.Number(true)
		w := Write{Role: "weir", Rows: []Rows{b.rows("b", &i)}, TxnID: numbers[i], Wait: wait}
		_, err := b.gate.Write(t.Context(), w)
		return err
	}
	err := write(0, 500*time.Millisecond)
	if u, ok := errors.AsType[*writepath.UndecidedError](err); !ok || u.ID != numbers[0] {
		t.Errorf("without blocks: %v", err)
	}
	var all sync.WaitGroup
	for i := 1; i < sessions; i++ {
		all.Go(func() {
			if err := write(i, 0); err != nil {
				t.Error(err)
			}
		})
	}
	for b.waiting() < sessions && t.Context().Err() == nil {
		time.Sleep(time.Millisecond)
	}
	for _, id := range numbers {
		wantStatus(t, b.gate, "a write under way", id, writepath.InProgress)
	}
	b.block()
	all.Wait()
	for _, id := range numbers {
		wantStatus(t, b.gate, "a write in one block with others", id, writepath.Committed)
	}
	if n := b.bodies - bodies; n != sessions {
		t.Errorf("%d rows with numbers were in %d bodies", sessions, n)
	}
}

// TestRestartedNodeKnowsWhatItHasNotSent checks that a restarted node reports an unsent transaction
// as aborted only ValidBlocks after it has caught up. By then, nothing that it signed before the
// restart can be applied.
func TestRestartedNodeKnowsWhatItHasNotSent(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	id := b.gate.Number(true)
	b.behind = true
	again := b.gateway("n")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go again.sub.Run(ctx)
	b.blocks(2 * ValidBlocks)
	wantStatus(t, again, "while blocks are fetched, a block", id, writepath.InProgress)
	b.mu.Lock()
	b.behind = false
	b.mu.Unlock()
	b.settled(again)
	since := int64(again.sub.since.Load())
	b.blocks(int(since + ValidBlocks - 1 - b.height))
	wantStatus(t, again, "a block that may have been sent", id, writepath.InProgress)
	b.block()
	wantStatus(t, again, "one that was not", id, writepath.Aborted)
}

// TestLimitsOfNumbers checks that COMMIT may follow the reservation of its ID by exactly
// ReservedIDBlocks, and that a status lookup reads at most StatusSearchBlocks.
func TestLimitsOfNumbers(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	inTime, late := b.gate.Number(true), b.gate.Number(true)
	b.blocks(ReservedIDBlocks)
	write := func(id uint64) (err error) {
		w := Write{Role: "weir", Rows: []Rows{b.rows("b", new(int))}, TxnID: id}
		_, err = b.gate.Write(t.Context(), w)
		return err
	}
	done := make(chan error)
	go func() { done <- write(inTime) }()
	for b.waiting() == 0 { // the write is signed at this height
		time.Sleep(time.Millisecond)
	}
	b.block()
	if err := <-done; err != nil {
		t.Errorf("after %d blocks: %v", ReservedIDBlocks, err)
	}
	if err := write(late); !errors.Is(err, ErrIDExpired) {
		t.Errorf("after one more: %v", err)
	}
	b.blocks(2 * ValidBlocks)
	other := b.gateway("other")
	b.asked = 0
	wantStatus(t, other, "a block that came too late", late, writepath.Aborted)
	if b.asked != StatusSearchBlocks {
		t.Errorf("a question has read %d blocks, want %d", b.asked, StatusSearchBlocks)
	}
	latest := other.height() + StatusSearchBlocks
	next := b.gate.ids.next(latest+1, kindReserved, 1)
	wantStatus(t, other, "what a node that fetches blocks has not got", next, writepath.InProgress)
	b.settled(other)
	latest = other.height() + StatusSearchBlocks
	wantStatus(t, other, "what can still come", b.gate.ids.next(latest, kindReserved, 1),
		writepath.InProgress)
	wantStatus(t, other, "what nobody gives yet", b.gate.ids.next(latest+1, kindReserved, 1), "")
}

// waiting returns the number of transactions in the mempool.
func (b *manualChain) waiting() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.pool)
}
