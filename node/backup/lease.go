package backup

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"
)

const (
	// LeaseTime is how long a writer that was killed keeps others out of a repository.
	LeaseTime = 5 * time.Minute

	leaseRenewal = 30 * time.Second
	leaseMargin  = 2 * time.Minute // for clock skew and requests in flight
	releaseWait  = 3 * time.Second
)

// ErrLocked reports that another process is writing to a repository.
var ErrLocked = errors.New("another backup is in progress")

// withLease runs f as the only writer, so that nobody prunes chunks that a backup relies on. As in
// restic, a writer announces itself and then looks for others, which needs no conditional writes.
// The context of f ends if the lease cannot be renewed in time.
func (r *repository) withLease(ctx context.Context, f func(context.Context) error) error {
	name := locksDir + "/" + rand.Text()
	ctx, cancel := context.WithCancelCause(ctx)
	lapse := time.AfterFunc(LeaseTime-leaseMargin, func() {
		cancel(fmt.Errorf("the lock on %s could not be renewed", r.store.URL()))
	})
	var renewing sync.WaitGroup
	defer func() {
		cancel(nil)
		renewing.Wait()
		lapse.Stop()
		ctx, done := context.WithTimeout(context.WithoutCancel(ctx), releaseWait)
		defer done()
		_ = r.store.Delete(ctx, name) // otherwise it expires
	}()
	if err := r.putJSON(ctx, name, time.Now().Add(LeaseTime)); err != nil {
		return err
	}
	if err := r.checkLeases(ctx, name); err != nil {
		return err
	}
	renewing.Go(func() {
		for sleep(ctx, leaseRenewal) {
			if until := time.Now().Add(LeaseTime); r.putJSON(ctx, name, until) == nil {
				lapse.Reset(time.Until(until) - leaseMargin)
			}
		}
	})
	err := f(ctx)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// checkLeases fails if another writer has a lease, and deletes the expired ones.
func (r *repository) checkLeases(ctx context.Context, own string) error {
	names, err := r.store.List(ctx, locksDir)
	for _, name := range names {
		if name == own {
			continue
		}
		var until time.Time
		if err := r.getJSON(ctx, name, &until); err != nil && !lost(err) {
			return err
		}
		if time.Now().Before(until) {
			return fmt.Errorf("%w in %s. If it was killed, its lock expires at %s", ErrLocked,
				r.store.URL(), until.UTC().Format(time.RFC3339))
		}
		if err := r.store.Delete(ctx, name); err != nil {
			return err
		}
	}
	return err
}

// sleep reports whether d has passed before ctx ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
