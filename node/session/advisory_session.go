package session

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"weir/app/tx"
	"weir/node/pgwire"
	weirv1 "weir/proto/weir/v1"
)

// This file implements the advisory locks of one session.
//
// A session first acquires a lock in the node's local lock table, which queues the sessions of this
// node. It then commits a transaction that acquires the lock in the replicated state (see
// app/execute). If a session on another node holds it there, the session waits for later blocks and
// tries again. A lock therefore excludes the sessions of all nodes. Because acquisition waits for a
// block, the new holder sees everything that the previous holder wrote.
//
// Locks are leases that the node renews. Every transaction of the session asserts that it still
// holds its locks. This fences a session whose node could not reach the network for a minute: its
// writes fail and its connection is terminated. Releasing a lock needs no result, so it happens in
// the background.
//
// Deadlocks between the sessions of one node are detected (SQLSTATE 40P01). A deadlock across nodes
// ends only through lock_timeout.

// AdvisorySession holds the advisory locks of one session. Except for all, holds and step, its
// methods must be called from the session's goroutine.
type AdvisorySession struct {
	node      *AdvisoryLocks
	role      string
	namespace string // the lock namespace; "" until the first lock is requested
	pid       uint32
	owner     *LockOwner
	client    *pgwire.Connection
	ofTxn     []*advisoryHold // the transaction-level locks, in order of first acquisition

	mu    sync.Mutex
	locks map[tx.Lock]*advisoryHold
}

// advisoryHold counts how often the session has acquired one lock.
type advisoryHold struct {
	session, txn int        // acquisitions at session level and at transaction level
	owner        *LockOwner // owns the lock's entry in the local lock table
}

// Open returns the advisory lock state for a new session. owner is the owner of the session's row
// locks, so that deadlock detection covers both kinds of lock.
func (n *AdvisoryLocks) Open(
	role string, owner *LockOwner, client *pgwire.Connection,
) *AdvisorySession {
	return &AdvisorySession{
		node: n, role: role, pid: owner.PID, owner: owner, client: client,
		locks: map[tx.Lock]*advisoryHold{},
	}
}

func (s *AdvisorySession) step(l tx.Lock, do weirv1.LockAction) tx.LockStep {
	return tx.LockStep{Lock: l, Action: do, Session: s.pid}
}

// sorted returns the session's locks in a deterministic order.
func (s *AdvisorySession) sorted() []tx.Lock {
	return slices.SortedFunc(maps.Keys(s.locks), compareLocks)
}

func (s *AdvisorySession) all() (out []sessionLock) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.sorted() {
		out = append(out, sessionLock{s, l})
	}
	return out
}

func (s *AdvisorySession) holds(l tx.Lock) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.locks[l] != nil
}

// Lock acquires a lock at transaction level or at session level, and reports whether it succeeded.
// It waits for other holders unless try is set. send commits a lock operation on behalf of the
// session.
func (s *AdvisorySession) Lock(
	ctx context.Context, l tx.Lock, forTxn, try bool, send func(context.Context, tx.LockStep) error,
) (bool, error) {
	if s.locks[l] == nil {
		if len(s.locks) >= maxAdvisoryLocks {
			return false, &pgwire.Error{
				SQLState: "53200", Message: fmt.Sprintf("a session can hold at most %d advisory locks",
					maxAdvisoryLocks),
				Hint: "The limit is fixed. Release the locks that you no longer need.",
			}
		}
		child, err := s.acquire(ctx, l, try, send)
		if child == nil || err != nil {
			return false, err
		}
		s.mu.Lock()
		s.locks[l] = &advisoryHold{owner: child}
		s.mu.Unlock()
		s.node.setHolder(s, true)
	}
	if forTxn {
		if s.locks[l].txn++; s.locks[l].txn == 1 {
			s.ofTxn = append(s.ofTxn, s.locks[l])
		}
	} else {
		s.locks[l].session++
	}
	return true, nil
}

// acquire acquires a lock that the session does not hold yet, and returns its owner in the local
// lock table. It returns nil if try is set and another session holds the lock.
func (s *AdvisorySession) acquire(
	ctx context.Context, l tx.Lock, try bool, send func(context.Context, tx.LockStep) error,
) (*LockOwner, error) {
	if s.namespace == "" {
		space, err := s.node.Network.Namespace(s.role)
		if err != nil {
			return nil, err
		}
		s.namespace = space
	}
	defer s.node.trackWait(s, l)()
	name := []string{nonRowLockName(fmt.Sprintf("%s %d %v", s.namespace, l.Key, l.Pair))}
	rows := RowLockSet{Exclusive: name}
	if l.Shared {
		rows = RowLockSet{Shared: name}
	}
	child := s.owner.NewChild()
	for s.node.Local.TryAcquire(child, rows) != nil {
		if try {
			return nil, nil
		}
		if err := s.node.Local.Wait(ctx, child, rows); err != nil {
			return nil, err
		}
	}
	for {
		err := send(ctx, s.step(l, weirv1.LockAction_LOCK_ACTION_TAKE))
		if err == nil {
			return child, nil
		}
		taken := tx.AsReject(err) != nil && tx.AsReject(err).SQLState == "55P03"
		if taken && s.releaseOrphans(ctx, l) {
			continue
		}
		if taken && !try {
			if err = s.awaitRelease(ctx, l); err == nil {
				continue
			}
		}
		if tx.AsReject(err) != nil {
			s.node.Local.Release(child, 0)
		} else { // the outcome is unknown, so the lock may have been acquired
			s.releaseInBackground([]tx.Lock{l}, []*LockOwner{child})
		}
		if taken && try {
			return nil, nil
		}
		return nil, err
	}
}

// awaitRelease returns when a lock is worth another attempt. A lease expires in block time, which
// stands still in an idle private database until an attempt causes a block.
func (s *AdvisorySession) awaitRelease(ctx context.Context, l tx.Lock) error {
	wait, cancel := context.WithTimeout(ctx, advisoryRenewInterval)
	defer cancel()
	err := s.node.Network.AwaitRelease(wait, s.namespace, l, s.pid)
	if ctx.Err() == nil && wait.Err() != nil {
		return nil
	}
	return err
}

// releaseOrphans releases a lock on behalf of sessions that existed before this node restarted, and
// reports whether there were any. The holder cannot be a live session of this node, because that
// would have blocked the caller in the local lock table.
func (s *AdvisorySession) releaseOrphans(ctx context.Context, l tx.Lock) (released bool) {
	list, err := s.node.Network.List(s.namespace)
	if err != nil {
		return false
	}
	var steps []tx.LockStep
	for _, t := range list {
		if t.Key != l.Key || t.Pair != l.Pair || t.Shared && l.Shared || t.PID == 0 || t.PID == s.pid ||
			s.node.heldByLiveSession(t) {
			continue
		}
		steps = append(steps, tx.LockStep{
			Lock: t.Lock, Action: weirv1.LockAction_LOCK_ACTION_RELEASE, Session: t.PID,
		})
	}
	if len(steps) == 0 {
		return false
	}
	succeeded, err := s.node.Network.Apply(ctx, s.role, steps[:min(len(steps), maxLockStepsPerTxn)])
	return err == nil && slices.Contains(succeeded, true)
}

// Unlock releases one session-level acquisition of a lock, and reports whether the session had one.
func (s *AdvisorySession) Unlock(l tx.Lock) bool {
	h := s.locks[l]
	if h == nil || h.session == 0 {
		return false
	}
	h.session--
	s.releaseUnused(false)
	return true
}

// UnlockAll releases all session-level locks. Transaction-level locks remain held.
func (s *AdvisorySession) UnlockAll() {
	for _, h := range s.locks {
		h.session = 0
	}
	s.releaseUnused(false)
}

// Steps returns the lock operations to include in a transaction of the session. They assert that it
// still holds each lock. If end is set, they also release the transaction-level locks.
func (s *AdvisorySession) Steps(end bool) (out []tx.LockStep) {
	if len(s.locks) == 0 {
		return nil
	}
	for _, l := range s.sorted() {
		out = append(out, s.step(l, weirv1.LockAction_LOCK_ACTION_HOLD))
	}
	for _, l := range s.sorted() {
		if end && s.locks[l].session == 0 {
			out = append(out, s.step(l, weirv1.LockAction_LOCK_ACTION_RELEASE))
		}
	}
	return out
}

// End releases the transaction-level locks. applied means that a transaction with the operations
// from Steps has committed, which has already released them in the replicated state.
func (s *AdvisorySession) End(applied bool) { s.keepOfTxn(0, applied) }

// keepOfTxn releases all but the first n transaction-level locks.
func (s *AdvisorySession) keepOfTxn(n int, applied bool) {
	for _, h := range s.ofTxn[n:] {
		h.txn = 0
	}
	s.ofTxn = s.ofTxn[:n]
	s.releaseUnused(applied)
}

// Close releases all locks.
func (s *AdvisorySession) Close() {
	for _, h := range s.locks {
		h.session, h.txn = 0, 0
	}
	s.releaseUnused(false)
}

// releaseUnused releases the locks whose counts are zero. Unless alreadyReleased is set, it
// releases them in the replicated state too.
func (s *AdvisorySession) releaseUnused(alreadyReleased bool) {
	if len(s.locks) == 0 {
		return
	}
	var gone []tx.Lock
	var children []*LockOwner
	s.mu.Lock()
	for _, l := range s.sorted() {
		if h := s.locks[l]; h.session+h.txn == 0 {
			gone, children = append(gone, l), append(children, h.owner)
			delete(s.locks, l)
		}
	}
	left := len(s.locks)
	s.mu.Unlock()
	if left == 0 {
		s.node.setHolder(s, false)
	}
	if !alreadyReleased {
		s.releaseInBackground(gone, children)
		return
	}
	for _, h := range children {
		s.node.Local.Release(h, 0)
	}
}

// releaseInBackground releases locks in the replicated state, and then in the local lock table. A
// lock whose release fails expires eventually.
func (s *AdvisorySession) releaseInBackground(list []tx.Lock, children []*LockOwner) {
	if len(list) == 0 {
		return
	}
	steps := make([]tx.LockStep, len(list))
	for i, l := range list {
		steps[i] = s.step(l, weirv1.LockAction_LOCK_ACTION_RELEASE)
		s.node.Local.Detach(children[i])
	}
	s.node.background(func() {
		for part := range slices.Chunk(steps, maxLockStepsPerTxn) {
			_, _ = s.node.Network.Apply(context.Background(), s.role, part)
		}
		for _, h := range children {
			s.node.Local.Release(h, 0)
		}
	})
}
