package session

import (
	"context"

	"weir/stream/plan"
)

// LoadImporter is implemented by a LocalTxn that can use a bulk load which was staged after its
// snapshot was taken.
type LoadImporter interface {
	ImportLoad(from State, load uint64) error
	// HasLoad reports whether a load still exists in the given state.
	HasLoad(from State, load uint64) bool
	// Changed reports whether the transaction has written to or redefined a relation that p reads.
	Changed(p plan.Node) bool
}

// TableProber is implemented by the states of a node whose Sender is a BulkSender.
type TableProber interface {
	// IsEmpty reports whether a table has no rows.
	IsEmpty(table uint32) (bool, error)
}

// mayHaveChanged reports whether the transaction may have written to or redefined a relation.
func (txn *transaction) mayHaveChanged(relation uint32) bool {
	local, _ := txn.Local.(LoadImporter)
	return local != nil && !txn.Buffer.Empty() && local.Changed(&plan.Scan{Relation: relation})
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
	txn.atEndOfLoad(ctx, to, load, drop, func() {})
	if state.Height() <= t.Height() {
		return nil
	}
	return to.ImportLoad(state, load)
}

// atEndOfLoad arranges that drop is called when the transaction ends without having attached a
// load, and attached otherwise.
func (txn *transaction) atEndOfLoad(
	ctx context.Context, t LoadImporter, load uint64, drop, attached func(),
) {
	txn.cleanups = append(txn.cleanups, func() {
		switch now, err := txn.session.Latest(context.WithoutCancel(ctx)); {
		case err != nil:
		case t.HasLoad(now, load):
			drop()
		default:
			attached()
		}
	})
}

// runCleanups runs the functions that were registered for the end of the transaction.
func (txn *transaction) runCleanups() {
	for _, f := range txn.cleanups {
		f()
	}
	txn.cleanups = nil
}
