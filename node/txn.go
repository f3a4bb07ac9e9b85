package node

import (
	"context"

	"weir/app/optimistic"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/writepath"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
)

var _ session.OptimisticState = (*state)(nil)

// BeginLocal implements session.OptimisticState.
func (s *state) BeginLocal(role string, began int64, repeatable bool, temp session.TempRelations) (
	_ session.LocalTxn, err error,
) {
	defer s.recoverRead(&err)
	on := s.readAs(role)
	t, err := writepath.BeginLocalTxn(on, s.recovering, s.key, role, began, repeatable, temp)
	if err != nil {
		return nil, err
	}
	return &txnState{s, t}, nil
}

// BeginRead implements session.RoutineReader.
func (s *state) BeginRead(_ context.Context, role string) (_ session.ReadTxn, err error) {
	defer s.recoverRead(&err)
	return writepath.BeginRead(s.readAs(role), s.recovering, s.key, role)
}

func (s *state) readAs(role string) optimistic.ReadSnapshot {
	on := optimistic.FromSnapshot(s.Snapshot)
	on.Revoked = func(read plan.Reading) bool {
		return s.Snapshot.Revoked(s.app.Snapshot(), role, read)
	}
	return on
}

// recovering is the writepath.Guard for a snapshot of this node.
func (s *state) recovering(run func() error) (err error) {
	defer s.recoverRead(&err)
	return run()
}

// txnState is a snapshot of this node overlaid with the write set of an open transaction.
type txnState struct {
	*state
	*writepath.LocalTxn
}

var _ session.LoadImporter = (*txnState)(nil)

// Find implements session.Finder.
func (t *txnState) Find(p plan.Node) (*engine.Answer, error) {
	a, err := t.Txn.Find(p)
	return a, t.readError(err)
}

// Stream hides the method of the underlying snapshot, which would miss the transaction's writes.
func (t *txnState) Stream() {}

// StillValid implements session.LocalTxn.
func (t *txnState) StillValid(now session.State) bool {
	s, ok := now.(*state)
	return ok && t.Txn.StillValid(s.Snapshot)
}

// Catalog implements pgcatalog.State.
func (t *txnState) Catalog() *catalog.Catalog { return t.Txn.Catalog() }

// Now implements session.State.
func (t *txnState) Now() int64 { return t.Txn.Began() }

// Query implements session.State.
func (t *txnState) Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error) {
	a, err := t.Txn.Answer(p, watch)
	return a, t.readError(err)
}

// ValidateRows implements session.State.
func (t *txnState) ValidateRows(r session.Rows) (int, error) {
	if row, rej := t.Txn.ValidateNewRows(r.Relation, r.Cols, r.N); rej != nil {
		return row, rej
	}
	return t.state.ValidateRows(r)
}

// Executors implements session.State.
func (t *txnState) Executors(p plan.Node) []engine.Executor { return t.Txn.Executors(p) }

// MayRead implements session.State. A transaction may read the relations that it has created.
func (t *txnState) MayRead(role string, p plan.Node) error { return t.Txn.MayReadAs(role, p) }

// Notices implements session.State.
func (t *txnState) Notices(p plan.Node) ([]*pgwire.Error, error) {
	list, err := t.Snapshot.NoticesOver(t.Catalog(), p)
	return session.Notices(list), err
}

// ImportLoad implements session.LoadImporter.
func (t *txnState) ImportLoad(from session.State, load uint64) (err error) {
	defer t.recoverRead(&err)
	if now, ok := from.(*state); ok {
		t.Txn.ImportLoad(optimistic.FromSnapshot(now.Snapshot), load)
	}
	return nil
}

// IsEmpty implements session.TableProber.
func (t *txnState) IsEmpty(table uint32) (_ bool, err error) {
	defer t.recoverRead(&err)
	return t.Txn.IsEmpty(table), nil
}

// Changed implements session.LoadImporter.
func (t *txnState) Changed(p plan.Node) bool { return t.Txn.Changed(p) }

// HasLoad implements session.LoadImporter.
func (t *txnState) HasLoad(from session.State, load uint64) bool {
	now, ok := from.(*state)
	return ok && optimistic.FromSnapshot(now.Snapshot).HasLoad(load)
}
