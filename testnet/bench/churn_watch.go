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

// standstill is how long the network may be without a block.
const standstill = time.Minute

// watch follows the blocks of all nodes, and compares the hashes that each has computed itself.
type watch struct {
	fail context.CancelCauseFunc
	wg   sync.WaitGroup

	mu     sync.Mutex
	hashes map[int64]string
	blocks []moment // those of node 0
}

// moment is when something happened, and how long it took.
type moment struct {
	at   time.Time
	took time.Duration
}

// newWatch returns a watch that calls fail if nodes differ, or if no block comes.
func newWatch(fail context.CancelCauseFunc) *watch {
	return &watch{fail: fail, hashes: map[int64]string{}}
}

// follow takes in the blocks of a node, also after it was stopped, until ctx ends. Blocks of the
// first one are those that are counted.
func (w *watch) follow(ctx context.Context, url string, first bool) {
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
			case errors.As(err, &gone) && gone.Status == http.StatusGone: // it was away for long
			default:
				w.fail(err)
				return
			}
		}
	})
}

// take compares a block with what other nodes have.
func (w *watch) take(b api.Block, url string, first bool) error {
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
		w.blocks = append(w.blocks, moment{now, took})
	}
	return nil
}

// guard fails if no block comes for a minute.
func (w *watch) guard(ctx context.Context) {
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
			if time.Since(last) > standstill {
				w.fail(fmt.Errorf("the network has made no block for %v", standstill))
				return
			}
		}
	})
}
