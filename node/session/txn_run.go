package session

import (
	"bytes"
	"context"
	"slices"

	"weir/app/tx"
)

// Run runs a statement locally and locks the rows that it wrote. If another session of this node
// holds one of those locks, Run undoes the statement, waits for the lock and runs the statement
// again.
func (txn *transaction) Run(ctx context.Context, one bufferedStatement) (*RunResult, error) {
	if !one.Commutes {
		txn.passFrom = noneToPass
	} else if txn.passFrom == noneToPass {
		txn.passFrom = txn.locks.Count(txn.owner)
	}
	for refreshed := false; ; {
		t, err := txn.localTxn(ctx)
		if err != nil {
			return nil, err
		}
		undo := t.Mark()
		done, err := txn.runIn(ctx, t, one)
		if from := one.Volatile; from != nil {
			txn.noteRoutineLocks(&from.routineLocks)
			if from.wanted != nil { // even an error may be due to not having waited
				undo()
				if err := txn.takeRoutineLocks(ctx, &from.routineLocks); err != nil {
					return nil, err
				}
				continue
			}
		}
		locked := err == nil && txn.locks.TryAcquire(txn.owner, done.Locks) == nil
		// An error or a missing row may be due to being behind, and so may a key that seems free.
		trusted := !txn.owner.Behind() || one.Commutes && locked && done.Count > 0 &&
			!(one.Inserts && txn.locks.Passed(done.Locks.Exclusive))
		if trusted && !refreshed && (err != nil || locked) && txn.mustRecheck(ctx, one, done) {
			undo()
			if err = txn.recheck(ctx, one, done); err != nil {
				return nil, err
			}
			refreshed = true
			continue
		}
		if locked && trusted {
			if err := txn.checkValidated(done); err != nil {
				return nil, err
			}
			return done, txn.memory.Resize(txn.nodeMemory, t.Size()+txn.Buffer.memory())
		}
		needed, duplicateKey := txn.blockedOn(ctx, t, one, done, err)
		if undo(); needed == nil && trusted {
			txn.recordError(one, err)
			return nil, err
		}
		if err = nil; !locked && needed != nil {
			err = txn.await(ctx, func(ctx context.Context) error {
				return txn.locks.Acquire(ctx, txn.owner, *needed)
			})
		}
		if err == nil && (!one.Commutes || !trusted && (locked || needed == nil)) {
			err = txn.await(ctx, txn.owner.AwaitPredecessors)
		}
		if err != nil {
			return nil, err
		}
		if !txn.usesSnapshot() {
			err = txn.advance(ctx)
		} else if err = txn.checkAfterWait(ctx, one, done); duplicateKey && err == nil {
			// the row still exists in its own snapshot
			err = tx.ShownDiffers()
		}
		if err != nil {
			return nil, err
		}
	}
}

// mustRecheck reports whether a statement that has not waited for a lock may have missed the commit
// of the lock's previous holder. done is nil if it has failed.
func (txn *transaction) mustRecheck(
	ctx context.Context, one bufferedStatement, done *RunResult,
) bool {
	if !txn.usesSnapshot() {
		return (done == nil || one.showsState(done)) && txn.missedCommit(ctx)
	}
	// COMMIT reports the conflict, unless the statement is rolled back or nothing is sent.
	return done != nil && txn.mayReplay() &&
		(one.mayLockRows() || len(txn.savepoints) > 0 && len(done.Locks.Exclusive) > 0) &&
		txn.isOutdated(ctx)
}

// mayLockRows reports whether a statement that has run may have locked rows without writing them.
// Before it is buffered, only the query of validateLockedRows is marked as ReadOnly.
func (s *bufferedStatement) mayLockRows() bool {
	return s.ReadOnly || s.Volatile != nil && s.Volatile.routineLocks.rows || hasLockingClause(s.Text)
}

// recheck prepares for running such a statement again, or reports a conflict.
func (txn *transaction) recheck(ctx context.Context, one bufferedStatement, done *RunResult) error {
	if !txn.usesSnapshot() {
		_, err := txn.refresh(ctx)
		return err
	}
	txn.refreshWork += txn.Local.Work()
	return txn.checkAfterWait(ctx, one, done)
}

// showsState reports whether the result of a write could differ after another one's commit.
func (s *bufferedStatement) showsState(done *RunResult) bool {
	if s.Commutes {
		return done.Count == 0
	}
	return len(done.Digest) > 0 && len(done.Locks.Exclusive)+len(done.Locks.Shared) > 0
}

// await runs one wait for a lock. As in PostgreSQL, lock_timeout bounds each wait, and not the time
// that the statement takes to run.
func (txn *transaction) await(ctx context.Context, wait func(context.Context) error) error {
	ctx, cancel := txn.session.Variables().WithLockTimeout(ctx)
	defer cancel()
	return wait(ctx)
}

// awaitRelease waits until no other transaction holds the locks.
func (txn *transaction) awaitRelease(ctx context.Context, locks RowLockSet) error {
	return txn.await(ctx, func(ctx context.Context) error {
		return txn.locks.Wait(ctx, txn.owner, locks)
	})
}

// checkAfterWait is called when a transaction with a snapshot follows another holder of a row lock.
// It reports a conflict if the transaction or the statement would have a different result over the
// newest state.
func (txn *transaction) checkAfterWait(
	ctx context.Context, one bufferedStatement, done *RunResult,
) error {
	now, _, err := txn.replay(ctx)
	if now == nil || err != nil {
		return asConflict(err)
	}
	ran, err := txn.runIn(ctx, now, one)
	if done == nil {
		return err
	}
	// In PostgreSQL too, keys are checked against the newest rows.
	rej := tx.AsReject(err)
	if rej != nil && !slices.Contains([]string{"23503", "23505", "23P01"}, rej.SQLState) ||
		err == nil && !bytes.Equal(ran.Digest, done.Digest) {
		return tx.ShownDiffers()
	}
	return err
}

// blockedOn returns the row locks that a statement must wait for, or nil if its error is final. A
// unique violation is not final if it disappears without the rows that other transactions have
// locked, because those may be about to be deleted. duplicateKey reports that case.
func (txn *transaction) blockedOn(
	ctx context.Context, t LocalTxn, one bufferedStatement, done *RunResult, err error,
) (
	rows *RowLockSet, duplicateKey bool,
) {
	if err == nil {
		return &done.Locks, false
	}
	rej := tx.AsReject(err)
	if rej == nil || rej.SQLState != "23505" && rej.SQLState != "23P01" {
		return nil, false
	}
	others := txn.locks.ExclusiveOfOthers(txn.owner)
	if len(others) == 0 {
		return nil, false
	}
	undo := t.Mark()
	defer undo()
	t.Hide(others)
	if done, err = txn.runIn(ctx, t, one); err != nil ||
		txn.locks.Holder(txn.owner, done.Locks) == nil {
		return nil, false
	}
	return &done.Locks, true
}

// AwaitRowLocks waits until no transaction of this node holds a lock on the rows that a statement
// outside a transaction would write. It finds those rows with a dry run, which it skips if no row
// is locked. It takes no locks, and validators decide the statement's outcome.
func (txn *transaction) AwaitRowLocks(ctx context.Context, one bufferedStatement) error {
	if !txn.locks.Any() {
		return nil
	}
	for {
		state, err := txn.session.ReadState(ctx)
		if err != nil {
			return err
		}
		g, ok := asOptimistic(state)
		if !ok {
			return nil
		}
		t, err := g.BeginLocal(txn.role, 0, false, txn.temporary)
		if err != nil {
			return nil //nolint:nilerr // validators will report the error
		}
		done, err := txn.runIn(ctx, t, one)
		needed, _ := txn.blockedOn(ctx, t, one, done, err)
		if needed == nil {
			return nil
		}
		if txn.locks.Holder(txn.owner, *needed) == nil {
			txn.locks.Follow(txn.owner, *needed)
			defer func() { txn.owner.behind = nil }()
			return txn.await(ctx, txn.owner.AwaitPredecessors)
		}
		if err := txn.awaitRelease(ctx, *needed); err != nil {
			return err
		}
	}
}
