package session

import (
	"context"
	"slices"
	"strings"
	"sync"

	"weir/node/pgwire"
)

// This file implements row locks, which make the sessions of one node wait for each other as in
// PostgreSQL.
//
// A transaction locks the rows that it writes or selects FOR UPDATE, and holds the locks until it
// ends. A session that needs a locked row waits for its owner. Deadlocks are detected in the
// wait-for graph, and the session that would close a cycle fails with SQLSTATE 40P01. The lock
// table identifies rows by opaque names and never accesses them.
//
// Correctness does not depend on these locks, because validators run conflict detection on the
// transactions of all nodes. Without them, the second of two conflicting transactions would fail
// with SQLSTATE 40001, whereas clients expect it to wait.

// RowLockTable is the lock table of a node. The zero value is an empty table.
type RowLockTable struct {
	mu   sync.Mutex
	rows map[string]*lockEntry
	// the number of entries in rows that are not rows; see nonRowLockName
	nonRows int
	waiting map[uint32]*LockOwner // the waiting owners, by session PID
	passed  map[string]*undecided // the last transaction that has passed on each lock
}

// nonRowLockName returns the lock name for something other than a row, such as an advisory lock.
func nonRowLockName(what string) string { return nonRowPrefix + what }

// nonRowPrefix starts those names. The name of a row starts with its unit or with keyLockPrefix.
const nonRowPrefix = "\x00"

// keyLockName returns the name of the lock on a row's existence. A transaction that references the
// row takes it in shared mode, and one that deletes the row takes it in exclusive mode.
func keyLockName(row string) string { return keyLockPrefix + row }

const keyLockPrefix = "-"

// lockEntry is one lock. It has an exclusive owner or any number of shared owners.
type lockEntry struct {
	owner  *LockOwner
	shared []*LockOwner
}

// LockOwner holds locks on behalf of a session. RowLockTable.mu guards all fields except PID and
// behind, which only the session uses.
type LockOwner struct {
	PID    uint32       // the session's PID
	behind []*undecided // see Behind

	parent   *LockOwner                   // for a child, the owner of the session's row locks
	held     []heldLock                   // in order of acquisition
	waitsFor *LockOwner                   // the owner that it is waiting for
	waiters  map[*LockOwner]chan struct{} // each channel is closed when this owner releases locks
}

// heldLock is a lock that an owner holds.
type heldLock struct {
	name   string
	shared bool
}

// newLockOwner returns an owner that holds no locks.
func newLockOwner(pid uint32) *LockOwner {
	return &LockOwner{PID: pid, waiters: map[*LockOwner]chan struct{}{}}
}

// NewChild returns another owner for the same session, for locks that outlive its transaction. A
// child never conflicts with its parent, and they count as one in deadlock detection.
func (o *LockOwner) NewChild() *LockOwner {
	h := newLockOwner(o.PID)
	h.parent = o
	return h
}

// root returns the owner that represents the entire session in the wait-for graph.
func (o *LockOwner) root() *LockOwner {
	if o.parent != nil {
		return o.parent
	}
	return o
}

// Detach separates a child from its session. It is used when the child is about to release its
// locks whatever the session does next, so that waiting for it cannot be a deadlock.
func (l *RowLockTable) Detach(child *LockOwner) {
	l.mu.Lock()
	defer l.mu.Unlock()
	child.parent = nil
}

// RowLockSet names the locks that a statement needs: exclusive locks on the rows that it writes,
// and shared locks on the rows that it depends on.
type RowLockSet struct{ Exclusive, Shared []string }

// TryAcquire acquires all the locks for o and returns nil. If one of them is unavailable, it
// acquires none and returns the holder.
func (l *RowLockTable) TryAcquire(o *LockOwner, r RowLockSet) (holder *LockOwner) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if holder = l.holder(o, r); holder != nil {
		return holder
	}
	l.follow(o, r)
	for _, name := range r.Exclusive {
		if at := l.entry(name); at.owner == nil {
			at.owner, o.held = o, append(o.held, heldLock{name, false})
		}
	}
	for _, name := range r.Shared {
		if at := l.entry(name); at.owner == nil && !slices.Contains(at.shared, o) {
			at.shared, o.held = append(at.shared, o), append(o.held, heldLock{name, true})
		}
	}
	return nil
}

func (l *RowLockTable) entry(name string) *lockEntry {
	if l.rows == nil {
		l.rows = map[string]*lockEntry{}
	}
	if l.rows[name] == nil {
		l.rows[name] = &lockEntry{}
		if strings.HasPrefix(name, nonRowPrefix) {
			l.nonRows++
		}
	}
	return l.rows[name]
}

// Holder returns an owner from another session that holds a lock conflicting with r, or nil.
func (l *RowLockTable) Holder(o *LockOwner, r RowLockSet) *LockOwner {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.holder(o, r)
}

func (l *RowLockTable) holder(o *LockOwner, r RowLockSet) *LockOwner {
	for _, name := range r.Exclusive {
		at := l.rows[name]
		if at == nil {
			continue
		}
		if at.owner != nil && at.owner.root() != o.root() {
			return at.owner
		}
		for _, h := range at.shared {
			if h.root() != o.root() {
				return h
			}
		}
	}
	for _, name := range r.Shared {
		if at := l.rows[name]; at != nil && at.owner != nil &&
			at.owner.root() != o.root() {
			return at.owner
		}
	}
	return nil
}

// ExclusiveOfOthers returns the names of the row locks that owners other than o hold exclusively.
func (l *RowLockTable) ExclusiveOfOthers(o *LockOwner) (out []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for name, at := range l.rows {
		if at.owner != nil && at.owner != o && !strings.HasPrefix(name, nonRowPrefix) {
			out = append(out, name)
		}
	}
	return out
}

// Unavailable returns the rows that o could not lock. locksFor returns the locks that it would need
// for a row.
func (l *RowLockTable) Unavailable(
	o *LockOwner, locksFor func(rows ...string) RowLockSet,
) (out []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for name := range l.rows {
		row := strings.TrimPrefix(name, keyLockPrefix)
		if !strings.HasPrefix(name, nonRowPrefix) && l.holder(o, locksFor(row)) != nil {
			out = append(out, row)
		}
	}
	return out
}

// Any reports whether any row is locked.
func (l *RowLockTable) Any() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.rows) > l.nonRows || len(l.passed) > 0
}

// Wait blocks until the holder of a lock that conflicts with r releases locks, and returns
// immediately if there is no conflict. The caller must then try again. Wait fails with a deadlock
// error if the holder is waiting for o, directly or indirectly.
func (l *RowLockTable) Wait(ctx context.Context, o *LockOwner, r RowLockSet) error {
	free, err := l.enqueue(o, r)
	if free == nil {
		return err
	}
	select {
	case <-free:
		err = nil
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if o = o.root(); o.waitsFor != nil {
		delete(o.waitsFor.waiters, o)
		o.waitsFor = nil
	}
	delete(l.waiting, o.PID)
	return err
}

// Acquire waits until it has acquired all the locks for o.
func (l *RowLockTable) Acquire(ctx context.Context, o *LockOwner, r RowLockSet) error {
	for l.TryAcquire(o, r) != nil {
		if err := l.Wait(ctx, o, r); err != nil {
			return err
		}
	}
	return nil
}

// enqueue registers o as a waiter, and returns the channel that is closed to wake it. The channel
// is nil if there is no conflict or if waiting would deadlock.
func (l *RowLockTable) enqueue(o *LockOwner, r RowLockSet) (free chan struct{}, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	holder := l.holder(o, r)
	if holder == nil {
		return nil, nil
	}
	o = o.root()
	for h := holder; h != nil; h = h.root().waitsFor {
		if h.root() == o {
			return nil, &pgwire.Error{
				SQLState: "40P01", Message: "deadlock detected",
				Detail: "The transaction is waiting for another one that is waiting for it.",
				Hint:   "Retry the transaction.",
			}
		}
	}
	if l.waiting == nil {
		l.waiting = map[uint32]*LockOwner{}
	}
	free = make(chan struct{})
	o.waitsFor, holder.waiters[o], l.waiting[o.PID] = holder, free, o
	return free, nil
}

// WaitsFor returns the PID of the session that a session is waiting for, or 0.
func (l *RowLockTable) WaitsFor(pid uint32) uint32 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if o := l.waiting[pid]; o != nil && o.waitsFor != nil {
		return o.waitsFor.PID
	}
	return 0
}

// Count returns the number of locks that o holds, for a later call of Release.
func (l *RowLockTable) Count(o *LockOwner) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(o.held)
}

// Release releases all locks of o except the first keep that it acquired, and wakes its waiters.
func (l *RowLockTable) Release(o *LockOwner, keep int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.release(o, keep)
}

func (l *RowLockTable) release(o *LockOwner, keep int) {
	if len(o.held) <= keep {
		return
	}
	for _, h := range o.held[keep:] {
		at := l.rows[h.name]
		if h.shared {
			at.shared = slices.DeleteFunc(at.shared, func(s *LockOwner) bool { return s == o })
		} else {
			at.owner = nil
		}
		if at.owner == nil && len(at.shared) == 0 {
			delete(l.rows, h.name)
			if strings.HasPrefix(h.name, nonRowPrefix) {
				l.nonRows--
			}
		}
	}
	o.held = o.held[:keep]
	if keep == 0 {
		o.held = nil // free the memory of a large transaction
	}
	for w, free := range o.waiters {
		w.waitsFor = nil // a stale edge could cause a false deadlock
		close(free)
	}
	clear(o.waiters)
}
