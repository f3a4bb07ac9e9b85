package session

import (
	"context"
	"slices"

	"weir/node/pgwire"
	"weir/stream/catalog"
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
		left := txn.temporary
		return func() { txn.setTemporaries(left) }, nil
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
	if txn.temporary, txn.committedTemp, txn.withTemporaries = t, t, nil; t == nil {
		txn.temporaryMemory.Release()
	}
}

// discardTemporaries drops the session's temporary relations. A rollback restores them.
func (s *session) discardTemporaries() error {
	txn := &s.txn
	switch {
	case s.status == 0:
		txn.setTemporaries(nil)
	case txn.Local == nil && s.asOf == nil && len(txn.savepoints) == 0:
		txn.temporary, txn.withTemporaries = nil, nil
	case txn.temporary != nil || txn.Local != nil && hasTemporaries(txn.Local):
		return &pgwire.Error{
			SQLState: "0A000", Message: "DISCARD TEMP is not supported in the middle of a transaction",
			Hint: "Run it as the first statement, or use DROP TABLE.",
		}
	}
	return nil
}

func hasTemporaries(state State) bool {
	return slices.ContainsFunc(state.Catalog().All(),
		func(r *catalog.Relation) bool { return r.Schema == catalog.Temporary })
}

// checkValidated refuses, under SERIALIZABLE or a lock, a statement that copies replicated data
// into temporary relations. Validators do not see it, so they could not validate its reads.
func (txn *transaction) checkValidated(done *RunResult) error {
	if done.Unvalidated && txn.locked {
		return &pgwire.Error{
			SQLState: "0A000", Message: "cannot fill a temporary relation from permanent ones after a lock",
			Hint: "Fill it before the transaction locks or changes rows, or use a WITH query.",
		}
	}
	if !done.Unvalidated || txn.session.Variables().Isolation() != serializable {
		return nil
	}
	return &pgwire.Error{
		SQLState: "0A000",
		Message:  "a serializable transaction cannot fill temporary relations from permanent ones",
		Hint:     "Use REPEATABLE READ.",
	}
}
