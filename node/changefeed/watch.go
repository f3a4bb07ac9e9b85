package changefeed

import (
	"bytes"
	"context"
	"sync"

	"weir/app"
	"weir/ledger"
	"weir/stream/catalog"
)

// watch wakes readers whose relation may have changed. All who wait for one relation share a bell,
// and one goroutine judges the bells at each block, while there are any: a reader who waits costs a
// block nothing.
type watch struct {
	source *Source
	mu     sync.Mutex
	bells  map[state]*bell
	runs   bool
	stop   func() // has the goroutine end
	judged int64  // the last height for which bells were judged
}

// state is what a relation that does not change looks like.
type state struct {
	relation uint32
	unit     ledger.Unit
	root     ledger.Hash
	also     ledger.Unit // see place
	alsoRoot ledger.Hash
}

// roots are those that the units have in a version.
func (s *state) roots(v *ledger.Version) (root, also ledger.Hash) {
	if root, _ = v.Root(s.unit); s.also != (ledger.Unit{}) {
		also, _ = v.Root(s.also)
	}
	return root, also
}

// bell rings when a relation no longer has a state.
type bell struct {
	raw     []byte // its definition
	from    int64  // it has had the state from this height
	clean   int64  // to this one
	waiting int
	rung    chan struct{}
}

// wait returns when a relation may have changed since a place, which must be near the tip. The
// place moves on over the blocks that have left the relation as it was, also when ctx ends.
func (w *watch) wait(ctx context.Context, at *place) error {
	v, err := w.source.ledger().At(uint64(at.height))
	if err != nil {
		return err
	}
	s := state{relation: at.relation, unit: at.unit, also: at.also}
	s.root, s.alsoRoot = s.roots(v)
	b := w.join(s, at)
	if b == nil {
		return nil
	}
	select {
	case <-b.rung:
	case <-ctx.Done():
		err = ctx.Err()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	at.height = max(at.height, b.clean)
	if b.waiting--; b.waiting == 0 && w.bells[s] == b {
		delete(w.bells, s)
	}
	if len(w.bells) == 0 {
		w.stop() // the next block may never come
	}
	return err
}

// join returns the bell for a state, nil if there are blocks that were judged without it.
func (w *watch) join(s state, at *place) *bell {
	w.mu.Lock()
	defer w.mu.Unlock()
	b := w.bells[s]
	switch {
	case b != nil && b.from > at.height || b == nil && w.runs && w.judged > at.height:
		return nil
	case b == nil:
		b = &bell{raw: at.life.raw, from: at.height, clean: at.height, rung: make(chan struct{})}
		if w.bells == nil {
			w.bells = map[state]*bell{}
		}
		w.bells[s] = b
	}
	b.waiting++
	if !w.runs {
		ctx, stop := context.WithCancel(context.Background())
		w.runs, w.stop, w.judged = true, stop, at.height
		go w.run(ctx, at.height)
	}
	return b
}

// run judges the bells at each block above a height, until there are none.
func (w *watch) run(ctx context.Context, height int64) {
	for {
		height++
		err := w.source.heights.Reach(ctx, height)
		w.mu.Lock()
		if err == nil {
			err = w.judge(height)
		}
		if err != nil { // those who wait will see for themselves
			for s, b := range w.bells {
				w.ring(s, b)
			}
		}
		w.judged = height
		w.runs = len(w.bells) > 0
		runs := w.runs
		w.mu.Unlock()
		if !runs {
			return
		}
	}
}

func (w *watch) ring(s state, b *bell) {
	close(b.rung)
	delete(w.bells, s)
}

// judge rings the bells of relations that the block of a height has changed.
func (w *watch) judge(height int64) (err error) {
	defer app.Recover(&err)
	v, err := w.source.ledger().At(uint64(height))
	if err != nil {
		return err
	}
	for s, b := range w.bells {
		if b.clean >= height {
			continue
		}
		root, also := s.roots(v)
		l, err := lifeAt(v, s.relation)
		if err != nil {
			return err
		}
		if root != s.root || also != s.alsoRoot ||
			l.state != catalog.Live || !bytes.Equal(l.raw, b.raw) {
			w.ring(s, b)
			continue
		}
		b.clean = height
	}
	return nil
}
