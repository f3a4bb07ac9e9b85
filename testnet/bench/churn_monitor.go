package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"weir/client"
	"weir/client/api"
)

// haltTimeout is the longest time that the network may go without a block.
const haltTimeout = time.Minute

// blockMonitor follows the blocks of all nodes, and compares the app hashes that they compute.
type blockMonitor struct {
	fail context.CancelCauseFunc
	wg   sync.WaitGroup

	mu     sync.Mutex
	hashes map[int64]string
	blocks []sample // blocks of node 0
}

// sample records when an event ended and how long it took.
type sample struct {
	at   time.Time
	took time.Duration
}

// newBlockMonitor returns a monitor that calls fail if nodes diverge or the chain halts.
func newBlockMonitor(fail context.CancelCauseFunc) *blockMonitor {
	return &blockMonitor{fail: fail, hashes: map[int64]string{}}
}

// follow reads the blocks of a node, across its restarts, until ctx is cancelled. Only the blocks
// of the first node are timed.
func (w *blockMonitor) follow(ctx context.Context, url string, first bool) {
	w.wg.Go(func() {
		c, err := client.New(url)
		if err != nil {
			w.fail(err)
			return
		}
		defer c.Close()
		for ctx.Err() == nil {
			err := c.Follow(ctx, -1, func(b api.Block) error { return w.take(b, url, first) })
			var gone *api.Error
			switch {
			case ctx.Err() != nil:
			case errors.As(err, &gone) && gone.Status == http.StatusGone:
				// the node was down for too long; resume at its newest block
			default:
				w.fail(err)
				return
			}
		}
	})
}

// take compares a block's app hash with that from other nodes.
func (w *blockMonitor) take(b api.Block, url string, first bool) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if other, known := w.hashes[b.Height]; known && other != string(b.AppHash) {
		return fmt.Errorf("at height %d the node at %s has the app hash %s, others have %x", b.Height,
			url, b.AppHash, other)
	}
	w.hashes[b.Height] = string(b.AppHash)
	if first {
		now, took := time.Now(), time.Duration(0)
		if n := len(w.blocks); n > 0 {
			took = now.Sub(w.blocks[n-1].at)
		}
		w.blocks = append(w.blocks, sample{now, took})
	}
	return nil
}

// guard fails the benchmark if there is no block for haltTimeout.
func (w *blockMonitor) guard(ctx context.Context) {
	w.wg.Go(func() {
		for last := time.Now(); ; {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Second):
			}
			w.mu.Lock()
			if n := len(w.blocks); n > 0 {
				last = w.blocks[n-1].at
			}
			w.mu.Unlock()
			if time.Since(last) > haltTimeout {
				w.fail(fmt.Errorf("the network has made no block for %v", haltTimeout))
				return
			}
		}
	})
}
