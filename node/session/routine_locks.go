package session

import (
	"context"

	"weir/app/tx"
	"weir/stream/sql"
)

// A routine in an open transaction runs on a snapshot, and the transaction goes on after it. The
// session therefore takes the routine's advisory locks itself, and runs the statement again once it
// has them, as it does for row locks.

// routineLocks records the locks that the routines of one statement ask for. It implements
// writeset.Locker.
type routineLocks struct {
	granted map[tx.Lock]bool // the outcomes of the attempts so far
	wanted  []wantedLock     // the locks that the last run has assumed, in order
	table   bool             // a routine has locked a table
	rows    bool             // a routine may have locked rows
}

// wantedLock is a lock that the session has yet to take. try is set if it must not wait.
type wantedLock struct {
	tx.Lock
	try bool
}

// LockAdvisory implements writeset.Locker. It assumes that the session will get a new lock.
func (r *routineLocks) LockAdvisory(l tx.Lock, try bool) bool {
	if got, known := r.granted[l]; got || known && try {
		return got
	}
	r.wanted = append(r.wanted, wantedLock{l, try})
	return true
}

// LockTable implements writeset.Locker.
func (r *routineLocks) LockTable() { r.table = true }

// LockRows implements writeset.Locker.
func (r *routineLocks) LockRows(stmt sql.Statement, text string) {
	r.rows = r.rows || locksRows(stmt, text)
}

// noteRoutineLocks records the row and table locks of a statement's routines.
func (txn *transaction) noteRoutineLocks(r *routineLocks) {
	if txn.locked = txn.locked || r.rows; r.table {
		txn.lockTable()
	}
}

// takeRoutineLocks takes the locks that the last run of a statement has assumed. It stops at the
// first that is unavailable, since the routine would then have taken another course.
func (txn *transaction) takeRoutineLocks(ctx context.Context, r *routineLocks) error {
	if r.granted == nil {
		r.granted = map[tx.Lock]bool{}
	}
	for _, l := range r.wanted {
		got, err := txn.session.LockForTxn(ctx, l.Lock, l.try)
		if err != nil {
			return err
		}
		if r.granted[l.Lock] = got; !got {
			break
		}
	}
	return txn.Refresh(ctx)
}

// LockForTxn implements txnSession.
func (s *session) LockForTxn(ctx context.Context, l tx.Lock, try bool) (bool, error) {
	if s.resources == nil || s.resources.Locks == nil {
		return false, errNoAdvisoryLocks
	}
	ctx, cancel := s.Variables().WithLockTimeout(ctx)
	defer cancel()
	return s.resources.Locks.Lock(ctx, l, true, try, s.SendLockStep)
}
