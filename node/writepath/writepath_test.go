package writepath

import (
	"context"
	"errors"
	"slices"
	"testing"

	"weir/app/tx"
	"weir/node/session"
	"weir/protocol"
	"weir/stream/value"
)

type insert = *Request[int]

// newInsert returns a request for one row per value.
func newInsert(version uint32, values ...int64) insert {
	col := value.NewVec(value.Of(value.Int8), len(values))
	for _, v := range values {
		col.AppendInt(v)
	}
	return NewRequest[int](session.Write{
		Rows: []session.Rows{{Relation: 1, Version: version, Cols: []*value.Vec{col}, N: len(values)}},
	})
}

// closed makes Await give up at once.
func closed() <-chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}

func TestTakeSplitsQueueIntoBatches(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // the batcher never flushes, so the test owns the queue
	b := NewBatcher[insert](ctx, 1, nil)
	canceled, alone := newInsert(1, -1), newInsert(1, 6)
	canceled.cancel()
	alone.Alone = true
	huge, tooHuge := newInsert(2, 13), newInsert(2, 14)
	for _, r := range []insert{
		newInsert(1, 1, 2), canceled, newInsert(1, 3), // exactly the row limit
		newInsert(1, 4), newInsert(1, 5),
		alone,
		newInsert(1, 7),
		newInsert(2, 8),             // another schema version
		newInsert(2, 9, 10, 11, 12), // above the row limit
		huge, tooHuge,
	} {
		b.Add(r)
	}
	huge.size, tooHuge.size = tx.DefaultLimits().TxBytes-headerReserve, 1
	b.Requeue(b.Take(3)) // must restore the order
	for _, want := range [][]int64{{1, 2, 3}, {4, 5}, {6}, {7}, {8}, {9, 10, 11, 12}, {13}, {14}} {
		rows := Concat(b.Take(3))
		var got []int64
		for i := range rows.N {
			got = append(got, rows.Cols[0].Datum(i).I)
		}
		if !slices.Equal(got, want) {
			t.Errorf("batch %v, want %v", got, want)
		}
	}
	if rest := b.Take(3); rest != nil {
		t.Errorf("%d requests are left", len(rest))
	}
}

func TestCancellation(t *testing.T) {
	cause := errors.New("statement timeout")
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(cause)

	queued := newInsert(1, 1)
	if _, err := queued.Await(ctx, nil); err != cause || queued.Begin() {
		t.Errorf("a queued request must end with the cause and never be signed: %v", err)
	}

	applied := newInsert(1, 1)
	applied.Begin()
	applied.cancel()
	applied.Finish(7, nil)
	if got, err := applied.Await(ctx, nil); got != 7 || err != nil {
		t.Errorf("a request that was applied despite cancellation: %d, %v", got, err)
	}

	expired := newInsert(1, 1)
	expired.Begin()
	expired.cancel()
	if expired.Retry() {
		t.Error("a cancelled request is signed again")
	}
	if _, err := expired.Await(ctx, nil); err != cause {
		t.Errorf("a cancelled request whose transaction expired: %v", err)
	}
}

func TestShutdown(t *testing.T) {
	if _, err := newInsert(1, 1).Await(t.Context(), closed()); err != ErrNotSent {
		t.Errorf("a queued request: %v", err)
	}

	sent, signed := newInsert(1, 1), SignedTx{ID: 5, Until: 9}
	sent.Begin()
	sent.Signed(signed)
	_, err := sent.Await(t.Context(), closed())
	if u, ok := errors.AsType[*UndecidedError](err); !ok || u.SignedTx != signed {
		t.Errorf("a request in flight: %v", err)
	}

	// The sender's context ended, not the session's. This must not look like a success.
	interrupted := newInsert(1, 1)
	interrupted.Begin()
	interrupted.Fail(context.Canceled)
	if _, err := interrupted.Await(t.Context(), nil); err == nil {
		t.Error("an interrupted request succeeded")
	}
}

func TestIDLayout(t *testing.T) {
	var g IDGenerator
	const until = 1<<heightBits - 1
	for _, c := range []struct {
		tag  uint64
		bits int
	}{{0, 0}, {0, 10}, {1<<10 - 1, 10}} {
		id := g.Next(until, c.tag, c.bits)
		if int64(id) < 0 || ValidUntil(id) != until || Tag(id, c.bits) != c.tag ||
			id == g.Next(until, c.tag, c.bits) {
			t.Errorf("tag %d of %d bits: ID %#x", c.tag, c.bits, id)
		}
	}
}

func TestInitialWorkFitsBlock(t *testing.T) {
	w := &session.Write{Statements: []string{string(make([]byte, 2*tx.UndeclaredWork))}}
	if got := InitialWork(w, protocol.For(1), 1<<30); got != 0 {
		t.Errorf("declared %d under a protocol version without declarations", got)
	}
	const block = tx.UndeclaredWork + 10
	if got := InitialWork(w, protocol.Rules{}, block); got != block-1 {
		t.Errorf("declared %d, want %d", got, block-1)
	}
}
