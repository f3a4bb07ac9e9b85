package session

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"weir/app/tx"
	"weir/node/pgwire"
	weirv1 "weir/proto/weir/v1"
)

// FORMER PACKAGE advisory takes and keeps the advisory locks of a node's sessions.
//
//	pg_advisory_lock ─> those of this node, in turn (rowlock) ─> a body that takes it (app/execute)
//	                             another node has it: wait for the blocks that follow ─┘
//
// The network has the last word, so a lock holds against sessions of all nodes. Taking one waits
// for its block: what the last holder has written can be read then. Each body that a session sends
// holds its locks, so one that has lost a lock, because its node did not reach the network for a
// minute, writes no more; its connection ends. Giving a lock back needs no answer and happens
// beside the session.
//
// Sessions that wait for each other on one node are found (40P01); between nodes lock_timeout ends
// that.

// AdvisorySession has the locks of one session. But for all, holds and step, its methods belong to
// the session's goroutine.
type AdvisorySession struct {
	node   *Locks
	role   string
	space  string // whose locks it takes; "": it has not asked for any
	pid    uint32
	owner  *Owner
	client *pgwire.Connection

	mu    sync.Mutex
	locks map[tx.Lock]*lock
}

// lock is one that the session has taken, several times perhaps.
type lock struct {
	session, block int    // how often for the session, and for its transaction
	hand           *Owner // has its name among the sessions of the node
}

// Open returns the locks of a session, whose rows an owner has.
func (n *Locks) Open(role string, owner *Owner, client *pgwire.Connection) *AdvisorySession {
	return &AdvisorySession{
		node: n, role: role, pid: owner.PID, owner: owner, client: client, locks: map[tx.Lock]*lock{},
	}
}

func (s *AdvisorySession) step(l tx.Lock, do weirv1.LockAction) tx.LockStep {
	return tx.LockStep{Lock: l, Action: do, Session: s.pid}
}

// sorted are the locks of the session, in one order.
func (s *AdvisorySession) sorted() (out []tx.Lock) {
	for l := range s.locks {
		out = append(out, l)
	}
	slices.SortFunc(out, compare)
	return out
}

func (s *AdvisorySession) all() (out []held) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.sorted() {
		out = append(out, held{s, l})
	}
	return out
}

func (s *AdvisorySession) holds(l tx.Lock) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.locks[l] != nil
}

// Lock takes a lock, for the transaction or for the session. It waits for others unless it only
// tries; send sends the step in the name of the session.
func (s *AdvisorySession) Lock(
	ctx context.Context, l tx.Lock, block, try bool, send func(context.Context, tx.LockStep) error,
) (bool, error) {
	if s.locks[l] == nil {
		if len(s.locks) >= maxLocks {
			return false, &pgwire.Error{
				SQLState: "53200", Message: fmt.Sprintf("a session has at most %d advisory locks", maxLocks),
				Hint: "Release some of them.",
			}
		}
		hand, err := s.take(ctx, l, try, send)
		if hand == nil || err != nil {
			return false, err
		}
		s.mu.Lock()
		s.locks[l] = &lock{hand: hand}
		s.mu.Unlock()
		s.node.has(s, true)
	}
	if block {
		s.locks[l].block++
	} else {
		s.locks[l].session++
	}
	return true, nil
}

// take takes a lock that the session does not have; nil: others have it.
func (s *AdvisorySession) take(
	ctx context.Context, l tx.Lock, try bool, send func(context.Context, tx.LockStep) error,
) (*Owner, error) {
	if s.space == "" {
		space, err := s.node.Network.Space(s.role)
		if err != nil {
			return nil, err
		}
		s.space = space
	}
	defer s.node.waits(s, l)()
	name := []string{named(fmt.Sprintf("%s %d %v", s.space, l.Key, l.Pair))}
	rows := RowLockRows{Written: name}
	if l.Shared {
		rows = RowLockRows{Needed: name}
	}
	hand := s.owner.Hand()
	for s.node.Names.Take(hand, rows) != nil {
		if try {
			return nil, nil
		}
		if err := s.node.Names.Wait(ctx, hand, rows); err != nil {
			return nil, err
		}
	}
	for {
		err := send(ctx, s.step(l, weirv1.LockAction_LOCK_ACTION_TAKE))
		if err == nil {
			return hand, nil
		}
		taken := tx.AsReject(err) != nil && tx.AsReject(err).SQLState == "55P03"
		if taken && s.free(ctx, l) {
			continue
		}
		if taken && !try {
			if err = s.node.Network.Freed(ctx, s.space, l, s.pid); err == nil {
				continue
			}
		}
		if tx.AsReject(err) != nil {
			s.node.Names.Release(hand, 0)
		} else { // perhaps it has it, or will
			s.giveBack([]tx.Lock{l}, []*Owner{hand})
		}
		if taken && try {
			return nil, nil
		}
		return nil, err
	}
}

// free takes a lock back from sessions of this node that are gone since the node was restarted, and
// reports whether there were any. Those that there are have its name, so this one would wait.
func (s *AdvisorySession) free(ctx context.Context, l tx.Lock) (any bool) {
	list, err := s.node.Network.List(s.space)
	if err != nil {
		return false
	}
	var steps []tx.LockStep
	for _, t := range list {
		if t.Key != l.Key || t.Pair != l.Pair || t.Shared && l.Shared || t.PID == 0 || t.PID == s.pid ||
			s.node.alive(t) {
			continue
		}
		steps = append(steps, tx.LockStep{
			Lock: t.Lock, Action: weirv1.LockAction_LOCK_ACTION_RELEASE, Session: t.PID,
		})
	}
	if len(steps) == 0 {
		return false
	}
	had, err := s.node.Network.Do(ctx, s.role, steps[:min(len(steps), stepsAtOnce)])
	return err == nil && slices.Contains(had, true)
}

// Unlock gives a lock of the session back, and reports whether it had it.
func (s *AdvisorySession) Unlock(l tx.Lock) bool {
	h := s.locks[l]
	if h == nil || h.session == 0 {
		return false
	}
	h.session--
	s.drop(false)
	return true
}

// UnlockAll gives all locks of the session back, but for those of its transaction.
func (s *AdvisorySession) UnlockAll() {
	for _, h := range s.locks {
		h.session = 0
	}
	s.drop(false)
}

// Steps are what a body of the session has to say of its locks: that it still holds them, and, if
// it ends the transaction, that this gives its own back.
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

// End ends a transaction. applied: a body with its Steps has applied.
func (s *AdvisorySession) End(applied bool) {
	for _, h := range s.locks {
		h.block = 0
	}
	s.drop(applied)
}

// Close gives everything back.
func (s *AdvisorySession) Close() {
	for _, h := range s.locks {
		h.session, h.block = 0, 0
	}
	s.drop(false)
}

// drop forgets the locks that nothing needs any more. The network knows of it, or is told.
func (s *AdvisorySession) drop(known bool) {
	if len(s.locks) == 0 {
		return
	}
	var gone []tx.Lock
	var hands []*Owner
	s.mu.Lock()
	for _, l := range s.sorted() {
		if h := s.locks[l]; h.session+h.block == 0 {
			gone, hands = append(gone, l), append(hands, h.hand)
			delete(s.locks, l)
		}
	}
	left := len(s.locks)
	s.mu.Unlock()
	if left == 0 {
		s.node.has(s, false)
	}
	if !known {
		s.giveBack(gone, hands)
		return
	}
	for _, h := range hands {
		s.node.Names.Release(h, 0)
	}
}

// giveBack lets the network know of locks that the session has no more, and then the other sessions
// of the node. One that cannot be given back lapses.
func (s *AdvisorySession) giveBack(list []tx.Lock, hands []*Owner) {
	if len(list) == 0 {
		return
	}
	steps := make([]tx.LockStep, len(list))
	for i, l := range list {
		steps[i] = s.step(l, weirv1.LockAction_LOCK_ACTION_RELEASE)
		s.node.Names.Part(hands[i])
	}
	s.node.beside(func() {
		for part := range slices.Chunk(steps, stepsAtOnce) {
			_, _ = s.node.Network.Do(context.Background(), s.role, part)
		}
		for _, h := range hands {
			s.node.Names.Release(h, 0)
		}
	})
}
