package session

import (
	"context"
	"fmt"
	"maps"

	"weir/node/pgwire"
	"weir/stream/sql"
)

// MaxSavepoints limits the savepoints of a transaction. Exceeding it fails with SQLSTATE 54000.
const MaxSavepoints = 1000

// savepoint records the state of a transaction and its session at a SAVEPOINT statement.
type savepoint struct {
	name   string
	buffer txnBuffer
	locks  int    // the number of row locks held
	locked bool   // as in transaction
	undo   func() // undoes later writes; nil if no statement had run

	vars, outerVars Vars
	resources       resourceMark
	setvals         map[uint32]Setval
}

var savepointWords = map[sql.SavepointAction]string{
	sql.SavepointSet: "SAVEPOINT", sql.SavepointRelease: "RELEASE SAVEPOINT",
	sql.SavepointRollback: "ROLLBACK TO SAVEPOINT",
}

// savepoint executes SAVEPOINT, RELEASE and ROLLBACK TO.
func (s *session) savepoint(ctx context.Context, st *sql.Savepoint) error {
	if s.status == 0 {
		return &pgwire.Error{
			SQLState: "25P01",
			Message:  savepointWords[st.Do] + " can only be used in transaction blocks",
		}
	}
	if st.Do == sql.SavepointSet {
		return s.setSavepoint(st.Name)
	}
	txn := &s.txn
	at := len(txn.savepoints) - 1
	for at >= 0 && txn.savepoints[at].name != st.Name {
		at--
	}
	if at < 0 {
		return &pgwire.Error{
			SQLState: "3B001", Message: fmt.Sprintf("savepoint %q does not exist", st.Name),
		}
	}
	to := &txn.savepoints[at]
	if st.Do == sql.SavepointRelease {
		txn.savepoints, s.vars[transactionReadOnly] = txn.savepoints[:at], to.vars[transactionReadOnly]
		return nil
	}
	err := txn.rollbackTo(to)
	txn.savepoints = txn.savepoints[:at+1]
	s.outerVars = maps.Clone(to.outerVars)
	s.vars.restore(to.vars)
	s.resources.rollbackTo(to.resources)
	if err != nil {
		return err
	}
	s.status = pgwire.TxBlock
	return s.repeatSetvals(ctx, to.setvals)
}

func (s *session) setSavepoint(name string) error {
	txn := &s.txn
	if len(txn.savepoints) == MaxSavepoints {
		return &pgwire.Error{
			SQLState: "54000",
			Message:  fmt.Sprintf("a transaction can have at most %d savepoints", MaxSavepoints),
		}
	}
	at := savepoint{
		name: name, buffer: txn.Buffer.Clone(), locks: txn.locks.Count(txn.owner),
		vars: maps.Clone(s.vars), outerVars: maps.Clone(s.outerVars),
		resources: s.resources.mark(), setvals: maps.Clone(s.setvals), locked: txn.locked,
	}
	if txn.Local != nil {
		at.undo = txn.Local.Mark()
	}
	txn.savepoints = append(txn.savepoints, at)
	return txn.bufferSavepoint()
}

// rollbackTo rolls back to a savepoint.
func (txn *transaction) rollbackTo(to *savepoint) (err error) {
	txn.discardSeries()
	switch {
	case txn.sendsSavepoints():
		was := to.buffer.Clone()
		txn.Buffer.Rows, txn.Buffer.Messages = was.Rows, was.Messages
		err = txn.bufferRollback(to)
	case to.locked:
		err = txn.keepLockedReads(to)
	default:
		txn.Buffer, txn.caught = to.buffer.Clone(), nil
	}
	txn.locked = to.locked
	if to.undo != nil {
		to.undo()
	} else {
		txn.Local = nil
	}
	txn.locks.Release(txn.owner, to.locks)
	return err
}

// ReleaseAfterAbort releases the row locks acquired since the last savepoint, because an aborted
// transaction must roll back at least that far. It returns that savepoint, or the zero value.
func (txn *transaction) ReleaseAfterAbort() (last savepoint) {
	if n := len(txn.savepoints); n > 0 {
		last = txn.savepoints[n-1]
	}
	txn.locks.Release(txn.owner, last.locks)
	return last
}

// Owner returns the owner of the transaction's row locks.
func (txn *transaction) Owner() *LockOwner { return txn.owner }

// Refresh makes the writes of others visible to the next statement, unless the transaction reads
// from a single snapshot.
func (txn *transaction) Refresh(ctx context.Context) error {
	if txn.Local == nil || txn.usesSnapshot() {
		return nil
	}
	return txn.advance(ctx)
}

// Release releases the row locks of a finished transaction, and drops the bulk loads that it did
// not attach.
func (txn *transaction) Release() {
	txn.locks.Release(txn.owner, 0)
	txn.passFrom, txn.owner.behind = noneToPass, nil
	txn.runCleanups()
}
