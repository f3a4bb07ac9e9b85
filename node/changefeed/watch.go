package changefeed

import (
	"bytes"
	"context"
	"sync"

	"weir/app"
	"weir/ledger"
	"weir/stream/catalog"
)

// watcher wakes the subscribers whose relation may have changed. All subscribers that wait for the
// same relation share one signal. While there are signals, a single goroutine checks them after
// each block, so waiting subscribers add no cost to block execution.
type watcher struct {
	source  *Source
	mu      sync.Mutex
	signals map[watchKey]*signal
	runs    bool
	stop    func() // stops the goroutine
	checked int64  // last height at which the signals were checked
}

// watchKey identifies a relation and its contents, by their Merkle roots.
type watchKey struct {
	relation uint32
	unit     ledger.Unit
	root     ledger.Hash
	also     ledger.Unit // see position.corrections
	alsoRoot ledger.Hash
}

// roots returns the roots of the two units in v.
func (s *watchKey) roots(v *ledger.Version) (root, also ledger.Hash) {
	if root, _ = v.Root(s.unit); s.also != (ledger.Unit{}) {
		also, _ = v.Root(s.also)
	}
	return root, also
}

// signal fires when a relation no longer matches a watchKey.
type signal struct {
	raw     []byte // the relation's encoded definition
	from    int64  // first height at which the relation is known to match
	clean   int64  // last such height
	waiting int
	fired   chan struct{}
}

// wait blocks until the relation may have changed since a position, which must be near the newest
// block. It advances the position over the blocks that left the relation unchanged, even if ctx is
// cancelled.
func (w *watcher) wait(ctx context.Context, at *position) error {
	v, err := w.source.ledger().At(uint64(at.height))
	if err != nil {
		return err
	}
	s := watchKey{relation: at.relation, unit: at.unit, also: at.corrections}
	s.root, s.alsoRoot = s.roots(v)
	b := w.join(s, at)
	if b == nil {
		return nil
	}
	select {
	case <-b.fired:
	case <-ctx.Done():
		err = ctx.Err()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	at.height = max(at.height, b.clean)
	if b.waiting--; b.waiting == 0 && w.signals[s] == b {
		delete(w.signals, s)
	}
	if len(w.signals) == 0 {
		w.stop() // do not wait for the next block, which may never come
	}
	return err
}

// join registers a waiter and returns the signal for s. It returns nil if blocks after the position
// have already been checked without that signal.
func (w *watcher) join(s watchKey, at *position) *signal {
	w.mu.Lock()
	defer w.mu.Unlock()
	b := w.signals[s]
	switch {
	case b != nil && b.from > at.height || b == nil && w.runs && w.checked > at.height:
		return nil
	case b == nil:
		b = &signal{raw: at.state.raw, from: at.height, clean: at.height, fired: make(chan struct{})}
		if w.signals == nil {
			w.signals = map[watchKey]*signal{}
		}
		w.signals[s] = b
	}
	b.waiting++
	if !w.runs {
		ctx, stop := context.WithCancel(context.Background())
		w.runs, w.stop, w.checked = true, stop, at.height
		go w.run(ctx, at.height)
	}
	return b
}

// run checks the signals after each block above height, until none are left.
func (w *watcher) run(ctx context.Context, height int64) {
	for {
		height++
		err := w.source.heights.Reach(ctx, height)
		w.mu.Lock()
		if err == nil {
			err = w.check(height)
		}
		if err != nil { // the waiters will run into the error themselves
			for s, b := range w.signals {
				w.fire(s, b)
			}
		}
		w.checked = height
		w.runs = len(w.signals) > 0
		runs := w.runs
		w.mu.Unlock()
		if !runs {
			return
		}
	}
}

func (w *watcher) fire(s watchKey, b *signal) {
	close(b.fired)
	delete(w.signals, s)
}

// check fires the signals of the relations that the block at height changed.
func (w *watcher) check(height int64) (err error) {
	defer app.Recover(&err)
	v, err := w.source.ledger().At(uint64(height))
	if err != nil {
		return err
	}
	for s, b := range w.signals {
		if b.clean >= height {
			continue
		}
		root, also := s.roots(v)
		l, err := relationStateAt(v, s.relation)
		if err != nil {
			return err
		}
		if root != s.root || also != s.alsoRoot ||
			l.state != catalog.Live || !bytes.Equal(l.raw, b.raw) {
			w.fire(s, b)
			continue
		}
		b.clean = height
	}
	return nil
}
