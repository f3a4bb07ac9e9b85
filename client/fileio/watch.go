package fileio

import (
	"context"
	"time"
)

// pollInterval is how often files are polled when change notifications are unavailable.
const pollInterval = time.Second

// Watcher signals that files may have changed. It uses the operating system's notifications, and
// falls back to polling where there are none, as on network file systems.
type Watcher struct {
	changed chan struct{} // capacity 1, so that notifications coalesce
	poll    bool          // some file needs polling
	events  events
}

// NewWatcher returns a Watcher that watches no files yet.
func NewWatcher() *Watcher {
	w := &Watcher{changed: make(chan struct{}, 1)}
	w.poll = !w.events.open(w.notify)
	return w
}

// Add watches a file, or a directory for the creation and removal of files. It ignores a path that
// does not exist.
func (w *Watcher) Add(path string) {
	if !w.events.add(path) {
		w.poll = true
	}
}

func (w *Watcher) notify() {
	select {
	case w.changed <- struct{}{}:
	default:
	}
}

// Wait blocks until something may have changed since the previous call. It returns the error of ctx
// if that is done.
func (w *Watcher) Wait(ctx context.Context) error {
	var tick <-chan time.Time
	if w.poll {
		t := time.NewTimer(pollInterval)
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

// Close releases the watcher's resources.
func (w *Watcher) Close() error { return w.events.close() }
