package submit

import (
	"context"
	"slices"
	"sync"

	"weir/app"
	"weir/app/tx"
)

// KeptBlocks is the number of recent blocks that a Hub retains.
const KeptBlocks = 4096

// Hub distributes the results of committed blocks to waiting goroutines. Publishing a block never
// blocks.
type Hub struct {
	mu             sync.Mutex
	waiting        map[[32]byte][]waiter
	blocks         []Summary     // the recent blocks, in ascending order of height
	heights        chan struct{} // closed and replaced at every block
	height         int64
	lastOtherWrite int64 // the last height with a transaction other than a part of a bulk load
}

// waiter waits for the result of a transaction that is valid until a height.
type waiter struct {
	result chan app.TxResult
	until  uint64
}

// NewHub returns a Hub that has not seen any block.
func NewHub() *Hub {
	return &Hub{
		waiting: map[[32]byte][]waiter{},
		heights: make(chan struct{}),
	}
}

// Committed publishes the results of a block and wakes all waiters.
func (h *Hub) Committed(c *app.Committed) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, r := range c.Txs {
		for _, w := range h.waiting[r.Hash] {
			w.result <- r // cannot block: the channel has capacity 1 and receives one value
		}
		delete(h.waiting, r.Hash)
		if len(r.Ops) != 1 || !r.Ops[0].Part {
			h.lastOtherWrite = c.Height
		}
	}
	h.expire(uint64(c.Height))
	if h.blocks = append(h.blocks, summarize(c)); len(h.blocks) > KeptBlocks {
		h.blocks = h.blocks[1:]
	}
	h.height = c.Height
	close(h.heights)
	h.heights = make(chan struct{})
}

// recentWriterBlocks is the number of blocks for which a writer counts as active.
const recentWriterBlocks = 16

// Shared reports whether recent blocks contained transactions other than parts of bulk loads.
func (h *Hub) Shared() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.height-h.lastOtherWrite < recentWriterBlocks
}

// expire rejects the waiters whose transactions cannot be in any later block. Mempools drop such
// transactions silently.
func (h *Hub) expire(height uint64) {
	for hash, list := range h.waiting {
		left := slices.DeleteFunc(list, func(w waiter) bool {
			if w.until > height {
				return false
			}
			w.result <- app.TxResult{Hash: hash, Rejected: tx.Rejectf(tx.CodeExpired,
				"the transaction was valid until block %d, but no block included it", w.until)}
			return true
		})
		if h.waiting[hash] = left; len(left) == 0 {
			delete(h.waiting, hash)
		}
	}
}

// Summary is what a Hub retains of a block. It has a fixed size, whereas the results of a block can
// hold megabytes of notifications and messages.
type Summary struct {
	Height, TimeMicros int64
	AppHash            [32]byte
	Txs                int
	Rows               int64 // appended to streams
}

func summarize(c *app.Committed) Summary {
	s := Summary{Height: c.Height, TimeMicros: c.TimeMicros, AppHash: c.AppHash, Txs: len(c.Txs)}
	for _, t := range c.Txs {
		for op := range tx.WithNested(t.Ops) {
			if op.Relation != 0 && !op.Resend {
				s.Rows += op.Rows
			}
		}
	}
	return s
}

// Waits reports whether any goroutine is waiting for a transaction.
func (h *Hub) Waits(hash [32]byte) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.waiting[hash]) > 0
}

// expect registers a waiter for a transaction that is valid until a height. The result arrives at
// the latest with the block at that height. The caller must call forget.
func (h *Hub) expect(hash [32]byte, until uint64) (result <-chan app.TxResult, forget func()) {
	w := make(chan app.TxResult, 1)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.waiting[hash] = append(h.waiting[hash], waiter{w, until})
	return w, func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.waiting[hash] = slices.DeleteFunc(h.waiting[hash],
			func(o waiter) bool { return o.result == w })
		if len(h.waiting[hash]) == 0 {
			delete(h.waiting, hash)
		}
	}
}

// Next returns the oldest retained block above a height, and waits if there is none yet. gone
// reports that blocks in between are no longer retained.
func (h *Hub) Next(ctx context.Context, after int64) (_ Summary, gone bool, err error) {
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
			return Summary{}, false, ctx.Err()
		}
	}
}

// Height returns the height of the last committed block.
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

// next returns a channel that is closed when the next block is committed.
func (h *Hub) next() <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.heights
}
