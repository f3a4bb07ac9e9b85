package submit

import (
	"context"
	"slices"
	"sync"

	"weir/app"
	"weir/app/tx"
)

// KeptBlocks is how many committed blocks the feed of events can go back.
const KeptBlocks = 4096

// Hub tells waiters what committed blocks did. Its publisher never blocks.
type Hub struct {
	mu      sync.Mutex
	waiting map[[32]byte][]waiter
	blocks  []*app.Committed // the last ones, ascending by height
	heights chan struct{}    // closed and replaced at every block
	height  int64
	shared  int64 // the last height with a transaction that is no part of a load
}

// waiter waits for the fate of a transaction that is valid until a height.
type waiter struct {
	fate  chan app.TxResult
	until uint64
}

// NewHub returns one that has seen no block.
func NewHub() *Hub {
	return &Hub{
		waiting: map[[32]byte][]waiter{},
		heights: make(chan struct{}),
	}
}

// Committed takes over what a block did and wakes everyone who waits for it.
func (h *Hub) Committed(c *app.Committed) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, r := range c.Txs {
		for _, w := range h.waiting[r.Hash] {
			w.fate <- r // has room for one, and gets one
		}
		delete(h.waiting, r.Hash)
		if len(r.Ops) != 1 || !r.Ops[0].Part {
			h.shared = c.Height
		}
	}
	h.expire(uint64(c.Height))
	if h.blocks = append(h.blocks, withoutRows(c)); len(h.blocks) > KeptBlocks {
		h.blocks = append(h.blocks[:0:0], h.blocks[len(h.blocks)-KeptBlocks:]...)
	}
	h.height = c.Height
	close(h.heights)
	h.heights = make(chan struct{})
}

// sharedBlocks is for how many blocks a writer counts as present.
const sharedBlocks = 16

// Shared reports whether the last blocks had other transactions than parts of loads.
func (h *Hub) Shared() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.height-h.shared < sharedBlocks
}

// expire tells those whose transaction can be in no later block. Pools drop it without a word.
func (h *Hub) expire(height uint64) {
	for hash, list := range h.waiting {
		left := slices.DeleteFunc(list, func(w waiter) bool {
			if w.until > height {
				return false
			}
			w.fate <- app.TxResult{Hash: hash, Rejected: tx.Rejectf(tx.CodeExpired,
				"the transaction was valid until block %d, but no block included it", w.until)}
			return true
		})
		if h.waiting[hash] = left; len(left) == 0 {
			delete(h.waiting, hash)
		}
	}
}

// withoutRows is a block without the rows of RETURNING: only who waited for them gets them.
func withoutRows(c *app.Committed) *app.Committed {
	out := *c
	out.Txs = slices.Clone(c.Txs)
	for i := range out.Txs {
		t := &out.Txs[i]
		if slices.ContainsFunc(t.Ops, func(o app.OpResult) bool { return o.Returned != nil }) {
			t.Ops = slices.Clone(t.Ops)
			for k := range t.Ops {
				t.Ops[k].Returned = nil
			}
		}
	}
	return &out
}

// Waits tells whether somebody waits for the fate of a transaction.
func (h *Hub) Waits(hash [32]byte) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.waiting[hash]) > 0
}

// expect registers for the fate of a transaction that is valid until a height. It comes with the
// block of that height at the latest. forget must be called.
func (h *Hub) expect(hash [32]byte, until uint64) (fate <-chan app.TxResult, forget func()) {
	w := make(chan app.TxResult, 1)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.waiting[hash] = append(h.waiting[hash], waiter{w, until})
	return w, func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		for i, other := range h.waiting[hash] {
			if other.fate == w {
				h.waiting[hash] = append(h.waiting[hash][:i], h.waiting[hash][i+1:]...)
				break
			}
		}
		if len(h.waiting[hash]) == 0 {
			delete(h.waiting, hash)
		}
	}
}

// Next returns the oldest kept block above a height, or waits for it. gone reports that blocks
// between them are no longer kept.
func (h *Hub) Next(ctx context.Context, after int64) (c *app.Committed, gone bool, err error) {
	for {
		h.mu.Lock()
		wake := h.heights
		for _, b := range h.blocks {
			if b.Height > after {
				h.mu.Unlock()
				return b, after >= 0 && b.Height != after+1, nil
			}
		}
		h.mu.Unlock()
		select {
		case <-wake:
		case <-ctx.Done():
			return nil, false, ctx.Err()
		}
	}
}

// Height is that of the last committed block.
func (h *Hub) Height() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.height
}

// Reach waits until a height has been committed.
func (h *Hub) Reach(ctx context.Context, height int64) error {
	for {
		h.mu.Lock()
		wake, now := h.heights, h.height
		h.mu.Unlock()
		if now >= height {
			return nil
		}
		select {
		case <-wake:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// next is closed with the next block.
func (h *Hub) next() <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.heights
}
