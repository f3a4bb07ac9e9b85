package session

import (
	"context"
	"slices"
	"strings"
)

// undecided is a committing transaction that has passed on some of its locks; see txn_commute.go.
type undecided struct {
	after []*undecided  // those that had passed on the same locks before
	done  chan struct{} // closed when it and all of those are decided
}

// PassOn releases the locks of o except the first keep. Until decided is called, those who acquire
// them are behind o.
func (l *RowLockTable) PassOn(o *LockOwner, keep int) (decided func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.passed == nil {
		l.passed = map[string]*undecided{}
	}
	u, locks := &undecided{done: make(chan struct{})}, slices.Clone(o.held[min(keep, len(o.held)):])
	for _, h := range locks {
		if before := l.passed[h.name]; before != nil && before != u {
			u.after = append(u.after, before)
		}
		l.passed[h.name] = u
	}
	l.release(o, keep)
	return func() {
		go func() {
			for _, before := range u.after {
				<-before.done
			}
			l.mu.Lock()
			defer l.mu.Unlock()
			for _, h := range locks {
				if l.passed[h.name] == u {
					delete(l.passed, h.name)
				}
			}
			u.after = nil // or the newest would keep all earlier ones in memory
			close(u.done)
		}()
	}
}

// Follow puts o behind the undecided transactions that have passed on any of some locks.
func (l *RowLockTable) Follow(o *LockOwner, r RowLockSet) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.follow(o, r)
}

func (l *RowLockTable) follow(o *LockOwner, r RowLockSet) {
	if len(l.passed) == 0 {
		return
	}
	for i, name := range slices.Concat(r.Exclusive, r.Shared) {
		// A statement that commutes deletes no row, so it has held the lock on a key only shared.
		compatible := i >= len(r.Exclusive) && strings.HasPrefix(name, keyLockPrefix)
		if u := l.passed[name]; u != nil && !compatible && !slices.Contains(o.behind, u) {
			o.behind = append(o.behind, u)
		}
	}
}

// Passed reports whether an undecided transaction has passed on any of some locks.
func (l *RowLockTable) Passed(names []string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(names, func(name string) bool { return l.passed[name] != nil })
}

// Behind reports whether o has locks whose earlier owners may be missing from its snapshot.
func (o *LockOwner) Behind() bool { return o != nil && len(o.behind) > 0 }

// AwaitPredecessors waits until those are decided. They need no lock for that, so it cannot
// deadlock.
func (o *LockOwner) AwaitPredecessors(ctx context.Context) error {
	for _, u := range o.behind {
		select {
		case <-u.done:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	o.behind = nil
	return nil
}
