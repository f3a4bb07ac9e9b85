package session

import "context"

// LoadImporter is implemented by a LocalTxn that can use a bulk load which was staged after its
// snapshot was taken.
type LoadImporter interface {
	ImportLoad(from State, load uint64) error
	// HasLoad reports whether a load still exists in the given state.
	HasLoad(from State, load uint64) bool
}

// ImportLoad makes a staged load visible to the transaction. If the load has not been attached when
// the transaction ends, drop is called.
func (txn *transaction) ImportLoad(ctx context.Context, load uint64, drop func()) error {
	t, err := txn.localTxn(ctx)
	if err != nil {
		return err
	}
	to, ok := t.(LoadImporter)
	if !ok {
		return nil
	}
	state, err := txn.session.Latest(ctx)
	if err != nil {
		return err
	}
	txn.cleanups = append(txn.cleanups, func() {
		ctx := context.WithoutCancel(ctx)
		if now, err := txn.session.Latest(ctx); err == nil && to.HasLoad(now, load) {
			drop()
		}
	})
	if state.Height() <= t.Height() {
		return nil
	}
	return to.ImportLoad(state, load)
}

// runCleanups runs the functions that were registered for the end of the transaction.
func (txn *transaction) runCleanups() {
	for _, f := range txn.cleanups {
		f()
	}
	txn.cleanups = nil
}
