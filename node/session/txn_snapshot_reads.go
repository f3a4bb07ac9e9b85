package session

import (
	"cmp"
	"context"
	"slices"

	"weir/app/dml"
	"weir/app/tx"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// REPEATABLE READ detects a conflict by the values of the rows that a statement has found. Some
// statements escape that, and validators would repeat them on a newer state than the snapshot. A
// transaction with such a statement therefore has all its queries validated: the later ones as
// after a lock, and the earlier ones over the bare snapshot, ahead of its other statements.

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
	err error // why some are missing
}

// rememberRead adds a query to the snapshotReads, if the transaction may need it.
func (p *prepared) rememberRead(b *bound, args []value.Datum) {
	s, reads := p.s, &p.s.txn.snapshotReads
	q, ok := b.stmt.(*sql.Select)
	if !ok || !s.inOptimisticTxn() || !s.txn.usesSnapshot() || s.readsPast || s.willNeverWrite() ||
		reads.err != nil || b.system || !readsRows(q) || q.Draws && !q.CallsRoutines {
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

// earlierReads returns the snapshotReads with their digests and their work, if validators must
// check them.
func (txn *transaction) earlierReads(
	ctx context.Context,
) (list []bufferedStatement, work uint64, err error) {
	reads := &txn.snapshotReads
	if !txn.locked || txn.Local == nil {
		return nil, 0, nil
	} else if reads.err != nil || len(reads.Statements) == 0 {
		return nil, 0, reads.err
	}
	t, err := txn.Local.BeginLocal(txn.role, txn.Local.Began(), true, txn.temporary)
	if err != nil {
		return nil, 0, err
	}
	for _, one := range reads.Statements {
		switch done, err := txn.runIn(ctx, t, one); {
		case dml.TooLarge(tx.AsReject(err)):
			return nil, 0, errLockedReadTooLarge
		case tx.AsReject(err) != nil: // it depends on the transaction's own changes
		case err != nil:
			return nil, 0, err
		case done.Text != "":
			one.Text, one.Digest = done.Text, done.Digest
			one.Text = one.validatorText()
			list = append(list, one)
		}
	}
	return list, t.Work(), nil
}
