package fileio

import (
	"context"
	"time"
)

// lookEach is how often files are looked at where the system does not tell of changes.
const lookEach = time.Second

// Watcher tells that files may have changed. It does not look at them by itself where the system
// tells of changes, which it does not for files of other machines.
type Watcher struct {
	changed chan struct{} // has room for one: several changes are one
	look    bool          // some file has to be looked at
	events  events
}

// NewWatcher returns a watcher of nothing.
func NewWatcher() *Watcher {
	w := &Watcher{changed: make(chan struct{}, 1)}
	w.look = !w.events.open(w.notify)
	return w
}

// Add watches a file, or a folder for files that come and go. What is not there is passed over.
func (w *Watcher) Add(path string) {
	if !w.events.add(path) {
		w.look = true
	}
}

func (w *Watcher) notify() {
	select {
	case w.changed <- struct{}{}:
	default:
	}
}

// Wait returns when something may have changed since it returned last, or with the error of ctx.
func (w *Watcher) Wait(ctx context.Context) error {
	var tick <-chan time.Time
	if w.look {
		t := time.NewTimer(lookEach)
		defer t.Stop()
		tick = t.C
	}
	select {
	case <-w.changed:
	case <-tick:
	case <-ctx.Done():
	}
	return context.Cause(ctx)
}

// Close ends the watcher.
func (w *Watcher) Close() error { return w.events.close() }
