package submit

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
)

func blockTicket(role string, lane tx.Lane) *ticket {
	return &ticket{key: flowKey{role: role, kind: bulkFlow}, lane: lane, share: tx.WholeBlock}
}

// fifoNetwork commits a number of requests in each block, but none that has waited for less than
// distance blocks.
type fifoNetwork struct {
	*admission
	blocks atomic.Int64

	mu                         sync.Mutex
	pool                       []*ticket
	committed, refused, oldest int64
}

func (n *fifoNetwork) request(ctx context.Context, role string) {
	t := &ticket{key: flowKey{role: role}, share: tx.WholeBlock / 32}
	admitted := n.enter(ctx, t, QueueWait)
	n.mu.Lock()
	defer n.mu.Unlock()
	if admitted {
		n.pool = append(n.pool, t)
	} else {
		n.refused++
	}
}

func (n *fifoNetwork) block(capacity int, distance int64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	height := n.blocks.Add(1)
	for ; capacity > 0 && len(n.pool) > 0 && height-n.pool[0].height >= distance; capacity-- {
		n.committed, n.oldest = n.committed+1, max(n.oldest, height-n.pool[0].height)
		n.leave(n.pool[0], true)
		n.pool = n.pool[1:]
	}
}

func TestOverloadKeepsBlocksFullAndTheBacklogShort(t *testing.T) {
	for _, c := range []struct{ capacity, distance int64 }{{32, 2}, {8, 2}, {16, 6}} {
		synctest.Test(t, func(t *testing.T) {
			n := &fifoNetwork{}
			n.admission = newAdmission(n.blocks.Load)
			const warmup, measured = 60, 40
			for block := range warmup + measured {
				if block == warmup {
					n.committed, n.oldest = 0, 0
				}
				for i := range 3 * c.capacity {
					go n.request(t.Context(), string(rune('a'+i%3)))
				}
				time.Sleep(400 * time.Millisecond)
				synctest.Wait()
				n.block(int(c.capacity), c.distance)
				synctest.Wait()
			}
			time.Sleep(QueueWait)
			synctest.Wait()
			if n.committed < measured*c.capacity*95/100 || n.oldest > c.distance+3 || n.refused == 0 {
				t.Errorf("%+v: %d committed within %d blocks, %d refused", c, n.committed, n.oldest,
					n.refused)
			}
		})
	}
}

func TestQueueDeadlines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, lane := newAdmission(func() int64 { return 1 }), tx.Lane{Writer: "w"}
		admitted := []*ticket{
			blockTicket("r", lane), blockTicket("r", lane), blockTicket("other", tx.Lane{}),
		}
		for i, one := range admitted {
			if began := time.Now(); !a.enter(t.Context(), one, QueueWait) || time.Since(began) > 0 {
				t.Fatalf("request %d waits, although it is the first of its flow", i)
			}
		}
		for lane, want := range map[tx.Lane]time.Duration{{Writer: "x"}: QueueWait, lane: LaneQueueWait} {
			began := time.Now()
			if a.enter(t.Context(), blockTicket("r", lane), QueueWait) || time.Since(began) != want {
				t.Errorf("%v is answered after %v", lane, time.Since(began))
			}
		}
		for _, one := range admitted {
			a.leave(one, false)
		}
		if len(a.flows)+len(a.lanes) != 0 {
			t.Errorf("%v and %v remain", a.flows, a.lanes)
		}
	})
}

func TestBatchAfterAGapLetsItsPredecessorPass(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, hash := newAdmission(func() int64 { return 1 }), [tx.HashSize]byte{1}
		enter := func(one *ticket) bool { return a.enter(t.Context(), one, QueueWait) }
		first, second := blockTicket("r", tx.Lane{}), blockTicket("r", tx.Lane{})
		enter(second)
		time.AfterFunc(QueueWait-1, func() { a.park(second, hash) })
		if !enter(first) {
			t.Fatal("the predecessor is refused")
		}
		a.unpark(hash)
		if a.leave(first, false); enter(blockTicket("r", tx.Lane{})) {
			t.Error("the released batch does not count")
		}
	})
}

// TestRefusalsChangeNothing fills the windows of a network that makes no blocks.
func TestRefusalsChangeNothing(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	sub, large := b.gate.sub, "INSERT INTO t VALUES (1) --"+strings.Repeat("x", tx.SmallOperationBytes)
	for _, kind := range []flowKind{bulkFlow, sessionFlow} {
		full := &ticket{key: flowKey{role: "weir", kind: kind}, share: initialWindow}
		sub.admission.enter(t.Context(), full, 0)
	}
	raw, err := tx.Sign(b.keys["n"], b.domain, &weirv1.Header{
		Role: "weir", ValidUntil: 500, Nonce: 1, Operations: []*weirv1.Operation{tx.StatementOp(large)},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	signed, _ := sub.Submit(t.Context(), raw)
	write := Write{Role: "weir", Statements: []string{large}, Wait: 2 * time.Millisecond}
	_, session := b.gate.Write(t.Context(), write)
	_, _, early := b.gate.AdmitInsert(t.Context(), "weir", 0, len(large), write.Wait)
	for i, rej := range []*tx.Reject{signed.Rejected, tx.AsReject(session), tx.AsReject(early)} {
		if rej == nil || rej.Code != tx.CodePoolFull || rej.SQLState != "53000" || rej.Hint == "" {
			t.Errorf("refusal %d is %+v", i, rej)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	write.Wait = time.Hour
	if _, err := b.gate.Write(ctx, write); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a cancelled write: %v", err)
	}
	b.blocksUntil(func() { // an admitted statement does not queue again, and finds its key free
		ctx, leave, err := b.gate.AdmitInsert(t.Context(), "weir", 7, len(large), 0)
		if err == nil {
			_, err = b.gate.Write(ctx, write)
			leave(true)
		}
		if err == nil { // nor does a small one
			write.Statements = []string{"INSERT INTO t VALUES (2)"}
			_, err = b.gate.Write(t.Context(), write)
		}
		if err != nil {
			t.Error(err)
		}
	})
}
