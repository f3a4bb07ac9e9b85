package session

import (
	"context"

	"weir/node/pgwire"
)

// TempRelations holds the temporary relations of a session, which no other session sees. A value is
// immutable, and each transaction produces a new one.
type TempRelations interface{ Size() int64 }

// HasTemporaries reports whether the session has temporary relations.
func (txn *transaction) HasTemporaries() bool { return txn.temporary != nil }

// WithTemporaries returns state overlaid with the session's temporary relations.
func (txn *transaction) WithTemporaries(state State) (State, error) {
	g, ok := asOptimistic(state)
	if txn.temporary == nil || !ok {
		return state, nil
	}
	if txn.withTemporaries == nil || txn.withTemporaries.Height() != state.Height() {
		t, err := g.BeginLocal(txn.role, 0, false, txn.temporary)
		if err != nil {
			return nil, err
		}
		txn.withTemporaries = t
	}
	return txn.withTemporaries, nil
}

// PrepareTemporaries checks deferred constraints and the memory limit before a commit. It returns a
// function that installs the transaction's temporary relations once the commit has succeeded.
func (txn *transaction) PrepareTemporaries(ctx context.Context) (keep func(), err error) {
	if txn.Local == nil {
		return func() {}, nil
	}
	if txn.Buffer.Empty() { // otherwise PrepareCommit has checked them
		if err := txn.Local.CheckDeferred(); err != nil {
			return nil, err
		}
	}
	left := txn.Local.TemporariesAtCommit()
	if left != nil {
		if err := txn.temporaryMemory.Resize(txn.nodeMemory, left.Size()); err != nil {
			return nil, err
		}
	}
	return func() { txn.setTemporaries(left) }, nil
}

func (txn *transaction) setTemporaries(t TempRelations) {
	if txn.temporary, txn.withTemporaries = t, nil; t == nil {
		txn.temporaryMemory.Release()
	}
}

// DropTemporaries drops the session's temporary relations.
func (txn *transaction) DropTemporaries() { txn.setTemporaries(nil) }

// checkValidated refuses, under SERIALIZABLE, a statement that copies replicated data into
// temporary relations. Validators do not see that statement, so they could not validate its reads.
func (txn *transaction) checkValidated(done *RunResult) error {
	if !done.Unvalidated || txn.session.Variables().Isolation() != serializable {
		return nil
	}
	return &pgwire.Error{
		SQLState: "0A000",
		Message:  "a serializable transaction cannot fill temporary relations from permanent ones",
		Hint:     "Use REPEATABLE READ.",
	}
}
