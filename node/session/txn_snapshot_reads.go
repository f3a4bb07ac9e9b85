package session

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"weir/app/dml"
	"weir/app/tx"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// REPEATABLE READ detects a conflict by the values of the rows that a statement has found. That
// has two gaps, which the transaction's queries close. They are sent ahead of its other statements,
// with their results over the bare snapshot.
//
//   - Some statements escape the digests, and validators would repeat them on a newer state than
//     the snapshot. All queries must then keep their results, the later ones as after a lock.
//   - Another transaction can update a row and leave its values as they were. Validators therefore
//     demand that the queries keep their results, unless nobody else has changed the tables in
//     which this one updates or deletes rows. If the queries cannot be sent, that must be so.

// escapesSnapshot reports whether the digest of a statement can miss a change that matters under
// REPEATABLE READ. That is also true of each statement in a routine that locks rows.
func escapesSnapshot(stmt sql.Statement, text string) bool {
	switch st := stmt.(type) {
	case *sql.Update: // one that changes no value serves only to cause a conflict
		return st.Source != nil || !slices.ContainsFunc(st.Named, func(column int) bool {
			own, ok := st.Set[column].(expr.Column)
			return !ok || own.Index != column
		})
	case *sql.Delete:
		return st.Source != nil
	case *sql.Insert:
		return copiesRows(st)
	}
	return locksRows(stmt, text)
}

// snapshotReads holds the queries of a REPEATABLE READ transaction that have not been validated.
type snapshotReads struct {
	txnBuffer
	err     error // why some are missing
	partial bool  // the transaction has also read in a way that validators cannot repeat
}

// rememberRead adds a query to the snapshotReads, if the transaction may need it.
func (p *prepared) rememberRead(b *bound, args []value.Datum) {
	s, reads := p.s, &p.s.txn.snapshotReads
	if !s.inOptimisticTxn() || !s.txn.usesSnapshot() || s.readsPast || s.willNeverWrite() ||
		reads.err != nil || b.system || !readsRows(b.stmt) {
		return
	}
	q, ok := b.stmt.(*sql.Select)
	if !ok || q.Draws && !q.CallsRoutines {
		reads.partial = reads.partial || len(inputsToValidate(b.stmt)) > 0
		return
	}
	text, err := s.validatorText(p, b, args)
	if reads.err = cmp.Or(err, checkSealedSource(b.state, q.Plan)); reads.err == nil {
		reads.Limits = b.state.TxLimits()
		reads.err = reads.Add(bufferedStatement{
			Text: text, Role: s.assumedRole(), Path: b.validatorPath, ReadOnly: true,
		})
	}
}

// sentReads is what a transaction sends of its snapshotReads.
type sentReads struct {
	list     []bufferedStatement // with their digests
	work     uint64
	snapshot int64 // as in LocalRun
}

// earlierReads returns the snapshotReads, if validators must check them.
func (txn *transaction) earlierReads(ctx context.Context) (sentReads, error) {
	reads := &txn.snapshotReads
	switch {
	case txn.Local == nil, len(reads.Statements) == 0 && reads.err == nil && !reads.partial:
		return sentReads{}, nil
	case txn.locked:
		return txn.repeatReads(ctx)
	case !txn.Local.ChangesRows():
		return sentReads{}, nil
	}
	none := sentReads{snapshot: txn.Local.Height()}
	if reads.err != nil || reads.partial || !txn.Buffer.hasRoomFor(&reads.txnBuffer) {
		return none, nil
	}
	sent, err := txn.repeatReads(ctx)
	if errors.Is(err, errLockedReadTooLarge) || sent.work+txn.Local.Work() > txn.Buffer.Limits.Work {
		return none, nil
	} else if len(sent.list) > 0 { // otherwise they have read nothing that others can change
		sent.snapshot = none.snapshot
	}
	return sent, err
}

// repeatReads runs the snapshotReads over the bare snapshot.
func (txn *transaction) repeatReads(ctx context.Context) (sent sentReads, err error) {
	reads := &txn.snapshotReads
	if reads.err != nil || len(reads.Statements) == 0 {
		return sent, reads.err
	}
	t, err := txn.Local.BeginLocal(txn.role, txn.Local.Began(), true, txn.temporary)
	if err != nil {
		return sent, err
	}
	for _, one := range reads.Statements {
		switch done, err := txn.runIn(ctx, t, one); {
		case dml.TooLarge(tx.AsReject(err)):
			return sentReads{}, errLockedReadTooLarge
		case tx.AsReject(err) != nil: // it depends on the transaction's own changes
		case err != nil:
			return sentReads{}, err
		case done.Text != "":
			one.Text, one.Digest = done.Text, done.Digest
			one.Text = one.validatorText()
			sent.list = append(sent.list, one)
		}
	}
	sent.work = t.Work()
	return sent, nil
}
