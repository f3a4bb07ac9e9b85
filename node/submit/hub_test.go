package submit

import (
	"context"
	"errors"
	"runtime"
	"testing"
	"time"
	"weak"

	"weir/app"
	"weir/app/tx"
	"weir/stream/value"
)

func committedBlock(height int64, txs ...app.TxResult) *app.Committed {
	return &app.Committed{Height: height, Txs: txs}
}

// TestHubWakesWaiters checks that each waiter for a transaction receives its result once, including
// the returned rows, which the retained blocks omit.
func TestHubWakesWaiters(t *testing.T) {
	h := NewHub()
	hash := [32]byte{1}
	first, forgetFirst := h.expect(hash, 9)
	second, forgetSecond := h.expect(hash, 9)
	gone, forget := h.expect(hash, 9)
	forget()
	defer forgetFirst()
	defer forgetSecond()
	if !h.Waits(hash) || h.Waits([32]byte{2}) {
		t.Error("the hub does not know who waits")
	}
	rows := [][]value.Datum{{value.NewInt8(7)}}
	h.Committed(committedBlock(1, app.TxResult{
		Hash: hash, Ops: []app.OpResult{{Height: 1, Returned: rows}},
	}))
	for _, w := range []<-chan app.TxResult{first, second} {
		if r := <-w; len(r.Ops) != 1 || len(r.Ops[0].Returned) != 1 {
			t.Errorf("told %+v", r)
		}
	}
	select {
	case r := <-gone:
		t.Errorf("who forgot was told %+v", r)
	default:
	}
	if h.Waits(hash) {
		t.Error("somebody still waits")
	}
	b, missed, err := h.Next(t.Context(), 0)
	if err != nil || missed || b.Height != 1 || b.Txs != 1 {
		t.Errorf("the block is kept as %+v, %v, %v", b, missed, err)
	}
}

// TestHubFollows checks that blocks are returned in order, and that a gap is reported to a reader
// that has fallen too far behind.
func TestHubFollows(t *testing.T) {
	h := NewHub()
	short, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if err := h.Reach(short, 1); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("height 1 before any block: %v", err)
	}
	reached := make(chan error, 1)
	go func() { reached <- h.Reach(t.Context(), KeptBlocks+2) }()
	for i := range int64(KeptBlocks + 2) {
		h.Committed(committedBlock(i + 1))
	}
	if err := <-reached; err != nil {
		t.Error(err)
	}
	for after, want := range map[int64]struct {
		height int64
		missed bool
	}{1: {3, true}, 2: {3, false}, KeptBlocks + 1: {KeptBlocks + 2, false}} {
		b, missed, err := h.Next(t.Context(), after)
		if err != nil || b.Height != want.height || missed != want.missed {
			t.Errorf("after %d: %d, %v, %v", after, b.Height, missed, err)
		}
	}
	if _, _, err := h.Next(short, KeptBlocks+2); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("after the last block: %v", err)
	}
}

// TestWaitersLearnOfExpiry checks that the hub reports expired transactions, which mempools drop
// silently.
func TestWaitersLearnOfExpiry(t *testing.T) {
	h := NewHub()
	result, forget := h.expect([32]byte{1}, 5)
	defer forget()
	h.Committed(committedBlock(4))
	select {
	case r := <-result:
		t.Fatalf("told %+v while block 5 could have it", r)
	default:
	}
	h.Committed(committedBlock(5))
	select {
	case r := <-result:
		if r.Rejected == nil || r.Rejected.Code != tx.CodeExpired {
			t.Errorf("told %+v", r)
		}
	default:
		t.Error("nobody was told")
	}
}

// KeptBlocks blocks full of notifications would take tens of gigabytes.
func TestHubDoesNotRetainResults(t *testing.T) {
	h, ops := NewHub(), []tx.OpResult{{Said: &tx.Said{}}, {Relation: 1024, Rows: 7}}
	notification := weak.Make(ops[0].Said)
	h.Committed(&tx.Committed{Height: 1, Txs: []tx.Result{{Ops: ops}}})
	runtime.GC()
	if notification.Value() != nil {
		t.Error("the hub retains a notification")
	}
	if b, _, err := h.Next(t.Context(), 0); err != nil || b.Txs != 1 || b.Rows != 7 {
		t.Errorf("the block is kept as %+v, %v", b, err)
	}
}
