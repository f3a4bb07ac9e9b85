package session

import (
	"context"
	"strings"

	"weir/node/pgwire"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Under READ COMMITTED, applications take a lock and then read, and rely on seeing what the lock's
// previous holder has committed. Two mechanisms provide that:
//
//   - refresh moves the transaction to the newest state before a statement, and again once the
//     statement has its locks. That covers the holders that have committed by then.
//   - Validators check all that the transaction reads after its first lock. That covers the holders
//     for which it has not waited, such as those on other nodes: the later commit fails with 40001.

// locksRows reports whether PostgreSQL may lock an existing row for a statement, apart from those
// that foreign keys reference. It includes copying rows, because validators repeat that on a later
// state, and so can store other values than the transaction has read back.
func locksRows(stmt sql.Statement, text string) bool {
	switch st := stmt.(type) {
	case *sql.Update, *sql.Delete, *sql.Merge:
		return true
	case *sql.Insert:
		return st.Conflict != nil || copiesRows(st)
	case *sql.Select:
		return st.Lock != nil || len(st.Parts) > 0 || hasLockingClause(text)
	}
	return false
}

func copiesRows(st *sql.Insert) bool {
	return len(st.Parts) > 0 || st.Rows == nil && len(plan.Inputs(st.Source)) > 0
}

// hasLockingClause reports whether a text may have FOR UPDATE or a relative at any level.
func hasLockingClause(text string) bool {
	return strings.Contains(strings.ToLower(text), "for") && lockingClause.MatchString(text)
}

// noteRowLock records that a statement has locked rows. A transaction with a single snapshot does
// not see the previous holder's commit in PostgreSQL either.
func (txn *transaction) noteRowLock() { txn.locked = txn.locked || !txn.usesSnapshot() }

// noteLocks records the locks of a statement that has run.
func (txn *transaction) noteLocks(stmt sql.Statement, text string, done *RunResult) {
	if txn.usesSnapshot() {
		txn.locked = txn.locked || escapesSnapshot(stmt, text)
	} else {
		txn.locked = txn.locked || len(done.Locks.Shared) > 0 || locksRows(stmt, text)
	}
}

// mayRefresh reports whether the transaction should move to a newer state without having waited for
// a lock. If it does not, validation protects its reads, unless it has nothing to send.
func (txn *transaction) mayRefresh() bool {
	if txn.Local == nil || txn.usesSnapshot() {
		return false
	}
	return txn.mayReplay() || txn.locked && txn.Buffer.Empty()
}

// mayReplay reports whether a replay is affordable, and repeats what the client has seen.
func (txn *transaction) mayReplay() bool {
	affordable := txn.refreshWork+txn.Local.Work() <= txn.Buffer.Limits.Work
	return affordable && !txn.keepsState && !txn.sawRowNumbers && txn.series.tables == nil
}

// refresh moves the transaction to the newest state if it may, and reports whether it has moved.
func (txn *transaction) refresh(ctx context.Context) (moved bool, err error) {
	if !txn.mayRefresh() {
		return false, nil
	}
	before := txn.Local
	err = txn.advance(ctx)
	if moved = txn.Local != before; moved {
		txn.refreshWork += before.Work()
		txn.discardSeries()
	}
	return moved, err
}

// missedCommit reports whether a statement should run again, because something that the transaction
// has read has changed. The previous holder of its locks may have committed while it ran.
func (txn *transaction) missedCommit(ctx context.Context) bool {
	return txn.mayRefresh() && txn.isOutdated(ctx)
}

// isOutdated reports whether something that the transaction has read has changed.
func (txn *transaction) isOutdated(ctx context.Context) bool {
	now, err := txn.session.Latest(ctx)
	return err == nil && now.Height() > txn.Local.Height() && !txn.Local.StillValid(now)
}

// readsRows reports whether the result of a statement can depend on the rows of relations.
func readsRows(stmt sql.Statement) bool {
	if q := queryOf(stmt); q != nil {
		return q.AsOf == nil && (q.Sets || q.CallsRoutines || len(plan.Inputs(q.Plan)) > 0)
	}
	st, insert := stmt.(*sql.Insert)
	return isWrite(stmt) && !(insert && st.Rows != nil)
}

// lockingRead executes a query in modeLockingRead. After an earlier lock, validators check all of
// its result. That is recorded only once it has its locks, because waiting can change the result.
func (p *prepared) lockingRead(
	ctx context.Context, b *bound, args []value.Datum, out pgwire.RowWriter,
) (tag string, err error) {
	q := queryOf(b.stmt)
	err = p.withRowLocks(ctx, b, args, func(t State) (err error) {
		if tag, err = p.s.selectRows(ctx, &Query{Select: q, State: t}, out); err != nil {
			return err
		}
		if w, ok := out.(pgwire.Holder); ok && w.Holds() {
			check, _, err := p.s.txn.watchRows(ctx, q)
			if err == nil {
				w.OnRelease(check)
			}
			return err
		}
		return nil
	})
	return tag, err
}

// withRowLocks locks the rows of a query, and calls read with the state that has just those.
func (p *prepared) withRowLocks(
	ctx context.Context, b *bound, args []value.Datum, read func(State) error,
) error {
	validate := p.s.mustValidate(b.stmt, p.raw.Text)
	err := p.s.selectForUpdate(ctx, queryOf(b.stmt), read)
	if err == nil && validate {
		err = p.validateReads(ctx, b, args)
	} else if err == nil && queryOf(b.stmt).Lock[0].Wait != sql.SkipLocked {
		p.rememberRead(b, args)
	}
	return err
}

// LockTable implements Host.
func (s *session) LockTable() { s.txn.lockTable() }

func (txn *transaction) lockTable() { txn.locked, txn.lockedTable = true, true }

// validatesLargeWrites reports whether a write must not rest on what only this node has read.
func (s *session) validatesLargeWrites() bool {
	return s.vars.Isolation() == serializable || s.txn.lockedTable
}

var errLockedReadTooLarge = &pgwire.Error{
	SQLState: "54000", Message: "a query is too large for a transaction that locks rows",
	Detail: "Validators repeat such a query at COMMIT, within the work limit of the transaction.",
	Hint:   "Run it outside the transaction, or under READ COMMITTED before the first change.",
}
