package session

import (
	"bytes"
	"cmp"
	"context"

	"weir/app/dml"
	"weir/app/statement"
	"weir/app/tx"
	"weir/node/memory"
	"weir/node/pgwire"
	"weir/stream/sql"
)

// This file implements the node's side of optimistic concurrency control. See the package
// documentation for an overview.
//
//	a statement ──> transaction.Run ──> LocalTxn over a snapshot ──> rows, counts and errors
//	                   │  ^ a row is locked: wait, and run again
//	COMMIT ───────> transaction.PrepareCommit ──> the statements with their result digests
//
// If a concurrent write would change a result that the client has seen, conflict detection makes
// the transaction fail with SQLSTATE 40001. It never commits with different results.

// txnSession is the part of a session that its transaction needs.
type txnSession interface {
	// ReadState returns the state over which the next statement runs locally.
	ReadState(ctx context.Context) (State, error)
	// Latest returns the node's newest state, which includes all of the session's committed writes.
	Latest(ctx context.Context) (State, error)
	// Variables returns the session's settings.
	Variables() Vars
	// Lease leases count values of a sequence for this node.
	Lease(ctx context.Context, sequence, count uint32) (tx.Numbers, error)
	// LockForTxn takes an advisory lock until the transaction ends. It waits unless try is set.
	LockForTxn(ctx context.Context, l tx.Lock, try bool) (bool, error)
	mayStage(state State) bool
}

// transaction holds the state of a session's open transaction, explicit or implicit, and the
// session's temporary relations. A session reuses one value for all of its transactions; see Reset.
type transaction struct {
	subject string    // of the session
	Buffer  txnBuffer // what COMMIT will send
	Local   LocalTxn  // the local state with its writes; nil until a statement has run

	session         txnSession
	role            string
	queries         *QueryRunner
	locks           *RowLockTable
	owner           *LockOwner // the owner of its row locks
	savepoints      []savepoint
	caught          *bufferedStatement // the statement that aborted the transaction; see recordError
	memory          memoryAccount      // the memory of its write set
	temporary       TempRelations      // the session's temporary relations, or nil
	committedTemp   TempRelations      // the same, before a DISCARD in the transaction
	temporaryMemory memoryAccount      // the memory of those relations
	withTemporaries LocalTxn           // caches the result of WithTemporaries
	nodeMemory      *TxnMemory
	cleanups        []func()      // run after the transaction has ended
	series          insertSeries  // see bulk_series.go
	seriesMemory    memoryAccount // the memory of its rows
	sawRowNumbers   bool          // see noteCTIDs
	passFrom        int           // the number of its locks that it cannot pass on, or noneToPass
	locked          bool          // it holds a lock after which its queries are validated
	lockedTable     bool          // it has run LOCK TABLE
	snapshotReads   snapshotReads
	keepsState      bool   // a replay could change its definitions or temporary rows
	refreshWork     uint64 // the work of the replays that refresh has made
}

// newTxn returns the transaction state for a new session.
func newTxn(
	s txnSession, role string, pid uint32, q *QueryRunner, l *RowLockTable, r *TxnMemory,
) transaction {
	return transaction{
		session: s, role: role, queries: q, locks: l, nodeMemory: r, owner: newLockOwner(pid),
		passFrom: noneToPass,
	}
}

// Reset discards the transaction's writes and savepoints. Its row locks remain held until Release.
func (txn *transaction) Reset() {
	txn.Buffer, txn.Local, txn.savepoints, txn.caught = txnBuffer{}, nil, nil, nil
	txn.sawRowNumbers, txn.locked, txn.temporary = false, false, txn.committedTemp
	txn.lockedTable, txn.keepsState, txn.refreshWork = false, false, 0
	txn.snapshotReads = snapshotReads{}
	txn.memory.Release()
	txn.discardSeries()
}

// noteCTIDs records that a statement may have shown the ctid of a row that the transaction itself
// has inserted into a table without a primary key. A replay can give such a row another number, and
// the client's ctid would then refer to a different row.
func (txn *transaction) noteCTIDs(b *bound) {
	if txn.Buffer.Empty() || queryOf(b.stmt) == nil && sql.Returns(b.stmt) == nil {
		return
	}
	for _, c := range b.stmt.Common().CTIDs {
		if def := b.state.Catalog().ByID(c.Table); def == nil || def.RowNumber() >= 0 {
			txn.sawRowNumbers = true
		}
	}
}

// usesSnapshot reports whether the transaction reads from a single snapshot, as it does under
// REPEATABLE READ and SERIALIZABLE.
func (txn *transaction) usesSnapshot() bool {
	return txn.session.Variables().Isolation() != readCommitted
}

// localTxn returns the transaction's local state, which it creates for the first statement.
func (txn *transaction) localTxn(ctx context.Context) (LocalTxn, error) {
	if txn.Local != nil {
		return txn.Local, nil
	}
	state, err := txn.session.ReadState(ctx)
	if err != nil {
		return nil, err
	}
	g, _ := asOptimistic(state)
	if g == nil {
		return nil, &pgwire.Error{
			SQLState: "0A000", Message: "cannot write in a transaction that reads a past state",
			Hint: "Write in another transaction.",
		}
	}
	t, err := g.BeginLocal(txn.role, 0, txn.usesSnapshot(), txn.temporary)
	if err != nil {
		return nil, err
	}
	txn.Local, txn.Buffer.Limits = t, t.TxLimits()
	txn.Buffer.MayGrow = txn.session.mayStage(t) && !txn.usesSnapshot() && len(txn.Buffer.Rows) == 0
	for i := range txn.savepoints { // savepoints that were set before the first statement
		if txn.sendsSavepoints() {
			txn.savepoints[i].undo = t.Mark()
		}
	}
	return t, nil
}

// runIn runs a statement in t, leasing sequence values through the session.
func (txn *transaction) runIn(
	ctx context.Context, t LocalTxn, one bufferedStatement,
) (*RunResult, error) {
	step := memory.Step{Pool: &txn.queries.Pool}
	defer step.Close() // even after a panic
	if w, ok := t.(interface{ Watch(func(held int64) error) }); ok {
		w.Watch(func(held int64) error { return cmp.Or(context.Cause(ctx), step.Watch(held)) })
		defer w.Watch(nil)
	}
	t.SetSubject(txn.subject)
	t.SetAppended(one.Appended)
	defer t.SetAppended(nil)
	done, err := runWithRefill(ctx, t, one, txn.session.Lease)
	if x, ok := t.(interface{ Extend() (undo func()) }); ok && dml.TooLarge(tx.AsReject(err)) &&
		txn.Buffer.mayExtend(one) {
		if undo := x.Extend(); undo != nil {
			if done, err = runWithRefill(ctx, t, one, txn.session.Lease); err != nil {
				undo()
			}
		}
	}
	if err != nil {
		return nil, cmp.Or(context.Cause(ctx), step.Cause(err))
	}
	return done, nil
}

type statementRunner interface {
	Run(text string, path []string, from *VolatileSource) (*RunResult, error)
}

// runWithRefill runs a statement in t. Whenever the cached sequence values run out, it leases more
// and runs the statement again with the same earlier values.
func runWithRefill(
	ctx context.Context, t statementRunner, one bufferedStatement,
	lease func(ctx context.Context, sequence, count uint32) (tx.Numbers, error),
) (*RunResult, error) {
	for {
		if one.Volatile != nil {
			one.Volatile.Rewind()
		}
		done, err := t.Run(statement.WithRole(one.Text, one.Role), one.Path, one.Volatile)
		if err == nil || one.Volatile == nil {
			return done, err
		}
		if more, failed := one.Volatile.Refill(ctx, lease); failed != nil {
			return nil, failed
		} else if !more {
			return nil, err
		}
	}
}

// rebase moves the transaction to the newest state, if there is a newer one, by replaying it.
func (txn *transaction) rebase(ctx context.Context) error {
	now, marks, err := txn.replay(ctx)
	if now == nil || err != nil {
		return err
	}
	if txn.sawRowNumbers {
		return tx.ShownDiffers()
	}
	for i := range txn.savepoints {
		txn.savepoints[i].undo = marks[i]
	}
	txn.Local = now
	return nil
}

// advance is rebase on behalf of a statement. If an earlier one now fails, that is a conflict, and
// no error of the current statement.
func (txn *transaction) advance(ctx context.Context) error { return asConflict(txn.rebase(ctx)) }

// asConflict turns the rejection of a statement that is replayed into a serialisation failure.
func asConflict(err error) error {
	if tx.AsReject(err) != nil {
		return tx.ShownDiffers()
	}
	return err
}

// replay runs the buffered statements again over the newest state, and returns the new local state
// with an undo function for each savepoint. now is nil if there is no newer state. This is conflict
// detection on the node: it fails if any result differs from the one that the client saw.
func (txn *transaction) replay(ctx context.Context) (now LocalTxn, marks []func(), err error) {
	state, err := txn.session.Latest(ctx)
	if err != nil || txn.Local == nil || state.Height() <= txn.Local.Height() {
		return nil, nil, err
	}
	g, ok := asOptimistic(state)
	if !ok {
		return nil, nil, nil
	}
	now, err = g.BeginLocal(txn.role, txn.Local.Began(), txn.usesSnapshot(), txn.temporary)
	if err != nil {
		return nil, nil, err
	}
	marks = make([]func(), len(txn.savepoints))
	mark := func(done int) {
		for i := range txn.savepoints {
			if len(txn.savepoints[i].buffer.Statements) == done && marks[i] == nil {
				marks[i] = now.Mark()
			}
		}
	}
	for i, one := range txn.Buffer.Statements {
		mark(i)
		done, err := txn.runIn(ctx, now, one)
		if failsAsRecorded(one, err) {
			continue
		}
		if err != nil && one.ReadOnly { // it stores nothing that could violate a constraint
			return nil, nil, asConflict(err)
		} else if err != nil {
			return nil, nil, err
		}
		if len(one.Digest) > 0 && !bytes.Equal(done.Digest, one.Digest) {
			return nil, nil, tx.ShownDiffers()
		}
	}
	mark(len(txn.Buffer.Statements))
	return now, marks, nil
}

// LocalRun describes the local execution of a write's statements, whose results the client has
// seen. Validators use it to reproduce those results and to detect conflicts.
type LocalRun struct {
	Digests    [][]byte // the result digest of each statement; an empty one accepts any result
	Began      int64    // the value of now()
	Repeatable bool     // the digests also cover the rows that UPDATE and DELETE matched
	Work       uint64   // the work that the statements used
	// Snapshot, unless it is 0, is the height at which the transaction has read. The first
	// SnapshotQueries statements are all its queries, or none. See txn_snapshot_reads.go.
	Snapshot        int64
	SnapshotQueries int
	// InSteps is set if the statements are too many for one block; see commitInSteps.
	InSteps bool
}

// needsSteps reports whether the transaction has outgrown a block.
func (txn *transaction) needsSteps() bool {
	return txn.Buffer.MayGrow && (txn.Buffer.grown() || txn.Local.Work() > txn.Buffer.Limits.Work)
}

// PrepareCommit returns the statements to send and the description of their local run, which is nil
// if they did not run locally. If any data that the transaction read has changed, it replays the
// transaction first. The client then learns of a conflict immediately, and no block has to carry a
// transaction that is certain to be rejected.
func (txn *transaction) PrepareCommit(
	ctx context.Context,
) (list []bufferedStatement, run *LocalRun, err error) {
	reads, err := txn.earlierReads(ctx) // before a rebase replaces the snapshot
	if err != nil {
		return nil, nil, err
	}
	if txn.Local != nil {
		now, err := txn.session.Latest(ctx)
		if err == nil && !txn.Local.StillValid(now) {
			err = txn.rebase(ctx)
		}
		if err != nil {
			return nil, nil, err
		}
	}
	list, _ = txn.Buffer.Coalesce()
	if txn.Local == nil {
		return list, nil, nil
	}
	txn.Local.SetAppended(txn.Buffer.Streams())
	if err := txn.Local.CheckDeferred(); err != nil {
		return nil, nil, err
	}
	run = &LocalRun{Began: txn.Local.Began(), Repeatable: txn.usesSnapshot(), Work: txn.Local.Work()}
	if run.Snapshot = reads.snapshot; run.Snapshot != 0 {
		run.SnapshotQueries = len(reads.list)
	}
	if run.InSteps = txn.needsSteps(); run.Work > txn.Buffer.Limits.Work && !run.InSteps {
		return nil, nil, errTxnTooLarge
	}
	list, run.Work = append(reads.list, list...), min(run.Work+reads.work, txn.Buffer.Limits.Work)
	for _, one := range list {
		run.Digests = append(run.Digests, one.Digest)
	}
	return list, run, nil
}
