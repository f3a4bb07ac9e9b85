package session

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"weir/app/tx"
)

// Under SERIALIZABLE, a transaction also sends the statements that ROLLBACK TO undid and the
// statements whose errors a savepoint caught. The client has seen their results and may have acted
// on them, so they must be validated. Validators replay all of them, with the savepoints.

// sendsSavepoints reports whether the transaction sends everything that the client has seen,
// including statements that were rolled back.
func (txn *transaction) sendsSavepoints() bool {
	return txn.session.Variables().Isolation() == serializable
}

// savepointName returns the name under which a savepoint is sent, given the number of statements
// before it.
func savepointName(statements int) string { return strconv.Quote("s" + strconv.Itoa(statements)) }

// bufferSavepoint adds a SAVEPOINT statement to the buffer, if savepoints are sent.
func (txn *transaction) bufferSavepoint() error {
	if !txn.sendsSavepoints() {
		return nil
	}
	return txn.bufferControl("SAVEPOINT " + savepointName(len(txn.Buffer.Statements)))
}

// bufferRollback adds a ROLLBACK TO statement to the buffer, preceded by the statement that aborted
// the transaction, if any.
func (txn *transaction) bufferRollback(to *savepoint) error {
	if txn.caught != nil {
		if err := txn.Buffer.Add(*txn.caught); err != nil {
			return err
		}
		txn.caught = nil
	}
	at := len(to.buffer.Statements)
	for i := range txn.Buffer.Statements[at:] {
		txn.Buffer.Statements[at+i].ReadOnly = true // it has no lasting effect
	}
	return txn.bufferControl("ROLLBACK TO SAVEPOINT " + savepointName(at))
}

// keepLockedReads rolls the buffer back to a savepoint that was set under a lock. If the client has
// read anything since, the undone statements stay, between a SAVEPOINT and a ROLLBACK TO.
func (txn *transaction) keepLockedReads(to *savepoint) error {
	at := len(to.buffer.Statements)
	undone := txn.Buffer.Statements[at:]
	txn.Buffer = to.buffer.Clone()
	isRead := func(s bufferedStatement) bool { // a row count is a read too
		return s.ReadOnly || s.Returned || s.Insert == nil && len(s.Digest) > 0
	}
	if txn.caught == nil && !slices.ContainsFunc(undone, isRead) {
		return nil
	}
	err := txn.bufferControl("SAVEPOINT " + savepointName(at))
	for _, one := range undone {
		err = cmp.Or(err, txn.Buffer.Add(one))
	}
	if err = cmp.Or(err, txn.bufferRollback(to)); err == nil {
		to.buffer = txn.Buffer.Clone()
	}
	return err
}

func (txn *transaction) bufferControl(text string) error {
	return txn.Buffer.Add(bufferedStatement{Text: text, ReadOnly: true})
}

// recordError records a failed statement with the digest of its error, in case the client rolls
// back to a savepoint.
func (txn *transaction) recordError(one bufferedStatement, err error) {
	rej := tx.AsReject(err)
	// Validators accept errors only from transactions with a snapshot.
	if rej == nil || !txn.sendsSavepoints() && !(txn.locked && txn.usesSnapshot()) {
		return
	}
	if one.Digest = tx.ShownError(rej); one.Digest != nil {
		one.Insert, one.ReadOnly = nil, true
		txn.caught = &one
	}
}

// failsAsRecorded reports whether err is the error that the client saw for a statement.
func failsAsRecorded(one bufferedStatement, err error) bool {
	rej := tx.AsReject(err)
	return rej != nil && len(one.Digest) > 0 && bytes.Equal(one.Digest, tx.ShownError(rej))
}
