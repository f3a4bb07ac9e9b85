package session

import (
	"context"
	"fmt"

	"weir/node/pgwire"
	"weir/stream/sql"
)

// MaxSavepoints limits the savepoints of a transaction. Exceeding it fails with SQLSTATE 54000.
const MaxSavepoints = 1000

// savepoint records the state of a transaction at a SAVEPOINT statement.
type savepoint struct {
	name        string
	buffer      txnBuffer
	locks       int    // the number of row locks held
	undo        func() // undoes later writes; nil if no statement had run
	undoSession func() // restores the session's own state, such as its settings
}

// Savepoint executes SAVEPOINT, RELEASE and ROLLBACK TO. For a new savepoint, undoSession restores
// the state that the session keeps outside the transaction.
func (txn *transaction) Savepoint(st *sql.Savepoint, undoSession func()) error {
	if st.Do == sql.SavepointSet {
		if len(txn.savepoints) == MaxSavepoints {
			return &pgwire.Error{
				SQLState: "54000",
				Message:  fmt.Sprintf("a transaction can have at most %d savepoints", MaxSavepoints),
			}
		}
		at := savepoint{
			name: st.Name, buffer: txn.Buffer.Clone(), locks: txn.locks.Count(txn.owner),
			undoSession: undoSession,
		}
		if txn.Local != nil {
			at.undo = txn.Local.Mark()
		}
		txn.savepoints = append(txn.savepoints, at)
		return txn.bufferSavepoint()
	}
	at := len(txn.savepoints) - 1
	for at >= 0 && txn.savepoints[at].name != st.Name {
		at--
	}
	if at < 0 {
		return &pgwire.Error{
			SQLState: "3B001", Message: fmt.Sprintf("savepoint %q does not exist", st.Name),
		}
	}
	if st.Do == sql.SavepointRelease {
		txn.savepoints = txn.savepoints[:at]
		return nil
	}
	err := txn.rollbackTo(&txn.savepoints[at])
	txn.savepoints = txn.savepoints[:at+1]
	return err
}

// rollbackTo rolls back to a savepoint.
func (txn *transaction) rollbackTo(to *savepoint) (err error) {
	txn.discardSeries()
	if txn.sendsSavepoints() {
		was := to.buffer.Clone()
		txn.Buffer.Rows, txn.Buffer.Messages = was.Rows, was.Messages
		err = txn.bufferRollback(to)
	} else {
		txn.Buffer = to.buffer.Clone()
	}
	if to.undo != nil {
		to.undo()
	} else {
		txn.Local = nil
	}
	to.undoSession()
	txn.locks.Release(txn.owner, to.locks)
	return err
}

// ReleaseAfterAbort releases the row locks acquired since the last savepoint, because an aborted
// transaction must roll back at least that far.
func (txn *transaction) ReleaseAfterAbort() {
	rows := 0
	if n := len(txn.savepoints); n > 0 {
		rows = txn.savepoints[n-1].locks
	}
	txn.locks.Release(txn.owner, rows)
}

// Owner returns the owner of the transaction's row locks.
func (txn *transaction) Owner() *LockOwner { return txn.owner }

// Refresh makes the writes of others visible to the next statement, unless the transaction reads
// from a single snapshot.
func (txn *transaction) Refresh(ctx context.Context) error {
	if txn.Local == nil || txn.usesSnapshot() {
		return nil
	}
	return txn.rebase(ctx)
}

// Release releases the row locks of a finished transaction, and drops the bulk loads that it did
// not attach.
func (txn *transaction) Release() {
	txn.locks.Release(txn.owner, 0)
	txn.runCleanups()
}
