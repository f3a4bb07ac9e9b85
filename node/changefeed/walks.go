package changefeed

import (
	"context"
	"slices"
	"sync"
	"time"

	"weir/ledger"
)

// How walks over stored changes are shared out.
const (
	// walkIdle is after how long one goes that nobody goes on with, and walkTurn how long one may go
	// on while others wait for theirs: both longer by walkWorth times what it took to begin, so that
	// most of the work is going on, however slow the machine is.
	walkIdle  = time.Second
	walkTurn  = 5 * time.Second
	walkWorth = 4
	// trailLen is how many places of a walk are kept, for readers who come close behind.
	trailLen = 8
)

// walks are the trees from which readers go on that are far behind. A reader keeps none itself.
type walks struct {
	source *Source
	mu     sync.Mutex
	all    []*trail
	sweeps bool
}

// trail is a walk with the last places where it was.
type trail struct {
	unit        ledger.Unit
	first, last int64 // heights that it has, or will have; under walks.mu, as the times are
	begun, used time.Time
	users       int
	cost        time.Duration // of beginning

	mu    sync.Mutex // held while it begins or goes on
	start int64
	at    []*ledger.Walk
}

// at returns the tree of a unit as of a height. It waits while there are too many walks.
func (w *walks) at(ctx context.Context, u ledger.Unit, height int64) (*ledger.Walk, error) {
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
			continue // others have gone on with it meanwhile
		}
		wait := time.NewTimer(again)
		select {
		case <-wait.C:
		case <-ctx.Done():
			wait.Stop()
			return nil, ctx.Err()
		}
	}
}

// find returns a trail that has a place or comes to it next, or begins one. Without room it says
// when there may be some.
func (w *walks) find(u ledger.Unit, height int64) (*trail, time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	for _, t := range w.all {
		if t.unit == u && t.first <= height && height <= t.last+1 {
			t.users, t.last = t.users+1, max(t.last, height)
			t.first = max(t.first, t.last-trailLen+1)
			return t, 0
		}
	}
	if len(w.all) == WalksMax {
		if again := w.evict(now); again > 0 {
			return nil, again
		}
	}
	t := &trail{unit: u, begun: now, users: 1, first: height, last: height, start: height}
	w.all = append(w.all, t)
	if !w.sweeps {
		w.sweeps = true
		time.AfterFunc(walkIdle, w.sweep)
	}
	return t, 0
}

// evict ends the walk that nobody has used for the longest time, or whose turn is over. It returns
// how long it takes until there is one, or 0.
func (w *walks) evict(now time.Time) time.Duration {
	best, least := 0, time.Duration(1<<62)
	for i, t := range w.all {
		left := t.idle(now)
		if t.cost > 0 {
			left = min(left, t.begun.Add(walkTurn+walkWorth*t.cost).Sub(now))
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

// idle is how long a walk stays if nobody goes on with it.
func (t *trail) idle(now time.Time) time.Duration {
	if t.users > 0 {
		return walkIdle
	}
	return t.used.Add(walkIdle + walkWorth*t.cost).Sub(now)
}

// reach returns the place of a trail at a height, nil if it is no longer kept.
func (w *walks) reach(t *trail, led *ledger.Ledger, height int64) (at *ledger.Walk, err error) {
	whole := false
	defer func() { // also of a Fault
		w.mu.Lock()
		defer w.mu.Unlock()
		if t.users, t.used = t.users-1, time.Now(); t.cost == 0 {
			t.cost = t.used.Sub(t.begun)
		}
		if !whole {
			w.all = slices.DeleteFunc(w.all, func(o *trail) bool { return o == t })
		}
	}()
	at, err = t.reach(led, height)
	whole = err == nil
	return at, err
}

// reach goes on to a height, if need be.
func (t *trail) reach(led *ledger.Ledger, height int64) (*ledger.Walk, error) {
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
		if t.at = append(t.at, next); len(t.at) > trailLen {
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

// sweep ends walks that nobody goes on with: they hold memory.
func (w *walks) sweep() {
	w.mu.Lock()
	defer w.mu.Unlock()
	var left []*trail
	for _, t := range w.all {
		if t.idle(time.Now()) > 0 {
			left = append(left, t)
		}
	}
	w.all = left
	if w.sweeps = len(left) > 0; w.sweeps {
		time.AfterFunc(walkIdle, w.sweep)
	}
}
