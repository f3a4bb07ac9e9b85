package changefeed

import (
	"context"
	"slices"
	"sync"
	"time"

	"weir/ledger"
)

// Scheduling of walks over stored changes.
const (
	// walkIdle is how long an unused walk is kept, and walkTurn is how long a walk may continue while
	// other subscribers wait for one. Both are extended by walkCostFactor times the time that the walk
	// took to start, so that start-up remains a small share of the work even on a slow machine.
	walkIdle       = time.Second
	walkTurn       = 5 * time.Second
	walkCostFactor = 4
	// walkWindow is the number of recent heights that a walk retains for subscribers close behind.
	walkWindow = 8
)

// walkPool shares walks over stored changes among the subscribers that are far behind. A subscriber
// does not hold on to a walk between chunks.
type walkPool struct {
	source *Source
	mu     sync.Mutex
	all    []*sharedWalk
	sweeps bool
}

// sharedWalk is a walk together with its trees at the last few heights.
type sharedWalk struct {
	unit        ledger.Unit
	first, last int64 // heights that it covers or will cover; walkPool.mu guards these and the times
	begun, used time.Time
	users       int
	cost        time.Duration // time taken to start

	mu    sync.Mutex // held while the walk starts or advances
	start int64
	at    []*ledger.Walk
}

// at returns the tree of a unit as of height. It waits if it needs a new walk and the pool is full.
func (w *walkPool) at(ctx context.Context, u ledger.Unit, height int64) (*ledger.Walk, error) {
	led := w.source.ledger()
	if led.Near(uint64(height)) {
		return led.Walk(u, uint64(height))
	}
	for {
		t, again := w.find(u, height)
		if t != nil {
			at, err := w.reach(t, led, height)
			if at != nil || err != nil {
				return at, err
			}
			continue // other subscribers have advanced the walk past height
		}
		select {
		case <-time.After(again):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// find returns a walk that covers height or reaches it next, or else starts one. If the pool is
// full, it returns nil and the time after which to retry.
func (w *walkPool) find(u ledger.Unit, height int64) (*sharedWalk, time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	for _, t := range w.all {
		if t.unit == u && t.first <= height && height <= t.last+1 {
			t.users, t.last = t.users+1, max(t.last, height)
			t.first = max(t.first, t.last-walkWindow+1)
			return t, 0
		}
	}
	if len(w.all) == MaxWalks {
		if again := w.evict(now); again > 0 {
			return nil, again
		}
	}
	t := &sharedWalk{unit: u, begun: now, users: 1, first: height, last: height, start: height}
	w.all = append(w.all, t)
	if !w.sweeps {
		w.sweeps = true
		time.AfterFunc(walkIdle, w.sweep)
	}
	return t, 0
}

// evict removes a walk that has been idle for too long or whose turn is over, and returns 0. If
// there is none, it returns the time until there will be one.
func (w *walkPool) evict(now time.Time) time.Duration {
	best, least := 0, time.Duration(1<<62)
	for i, t := range w.all {
		left := t.idle(now)
		if t.cost > 0 {
			left = min(left, t.begun.Add(walkTurn+walkCostFactor*t.cost).Sub(now))
		}
		if left < least {
			best, least = i, left
		}
	}
	if least > 0 {
		return least
	}
	w.all = append(w.all[:best:best], w.all[best+1:]...)
	return 0
}

// idle returns how much longer a walk is kept if it is not used.
func (t *sharedWalk) idle(now time.Time) time.Duration {
	if t.users > 0 {
		return walkIdle
	}
	return t.used.Add(walkIdle + walkCostFactor*t.cost).Sub(now)
}

// reach returns the tree of t at height, or nil if t has moved too far past it.
func (w *walkPool) reach(
	t *sharedWalk, led *ledger.Ledger, height int64,
) (at *ledger.Walk, err error) {
	ok := false
	defer func() { // also runs if a storage fault panics
		w.mu.Lock()
		defer w.mu.Unlock()
		if t.users, t.used = t.users-1, time.Now(); t.cost == 0 {
			t.cost = t.used.Sub(t.begun)
		}
		if !ok {
			w.all = slices.DeleteFunc(w.all, func(o *sharedWalk) bool { return o == t })
		}
	}()
	at, err = t.reach(led, height)
	ok = err == nil
	return at, err
}

// reach advances the walk to height if necessary.
func (t *sharedWalk) reach(led *ledger.Ledger, height int64) (*ledger.Walk, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.at == nil {
		begin, err := led.Walk(t.unit, uint64(t.start))
		if err != nil {
			return nil, err
		}
		t.at = []*ledger.Walk{begin}
	}
	for t.at[len(t.at)-1].Height() < uint64(height) {
		next, err := t.at[len(t.at)-1].Next()
		if err != nil {
			return nil, err
		}
		if t.at = append(t.at, next); len(t.at) > walkWindow {
			t.at = append([]*ledger.Walk(nil), t.at[1:]...)
		}
	}
	for _, w := range t.at {
		if w.Height() == uint64(height) {
			return w, nil
		}
	}
	return nil, nil
}

// sweep removes idle walks to free their memory.
func (w *walkPool) sweep() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.all = slices.DeleteFunc(w.all, func(t *sharedWalk) bool { return t.idle(time.Now()) <= 0 })
	if w.sweeps = len(w.all) > 0; w.sweeps {
		time.AfterFunc(walkIdle, w.sweep)
	}
}
