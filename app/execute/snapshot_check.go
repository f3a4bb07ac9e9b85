package execute

import (
	"weir/app/ddl"
	"weir/app/tx"
	"weir/app/writeset"
	weirv1 "weir/proto/weir/v1"
)

// snapshotCheck decides whether a REPEATABLE READ transaction may have missed a concurrent change
// of a row that it updates or deletes. It has not if nobody has changed those tables since its
// snapshot, and it does no harm if all its queries still have their results. Either suffices, so
// that neither a busy table nor a query of changing data is a conflict by itself.
type snapshotCheck struct {
	height   uint64 // of the snapshot; 0 if the transaction asks for no check
	queries  uint32 // the statements to come that are queries of the snapshot
	outdated bool   // a query has another result, or none is sent
}

func newSnapshotCheck(t *tx.Tx) snapshotCheck {
	queries := t.Header.GetSnapshotQueries()
	return snapshotCheck{height: t.Header.GetSnapshot(), queries: queries, outdated: queries == 0}
}

// checkSnapshotQuery executes a query only to compare its result digest, and undoes it.
func (b *blockExecutor) checkSnapshotQuery(
	t *tx.Tx, op *weirv1.Statement, defs *ddl.Runner, check *snapshotCheck,
) (effect, *tx.Reject) {
	if check.queries--; check.outdated {
		return queryEffect{}, nil
	}
	before, scratch := b.s.Mark(), defs.Copy()
	e, rej := b.checkStatement(t, op, &scratch)
	if check.outdated = rej != nil; rej == nil {
		// An accepted transaction must not appear to have run a write that was undone.
		if _, query := mainOf(e).(queryEffect); !query {
			return nil, tx.Rejectf(tx.CodeMalformed, "a statement of the snapshot is not a query")
		}
	}
	b.s.PayCalls()
	b.s.Undo(before)
	return queryEffect{}, nil
}

// verdict returns the conflict, if any, once all operations have run.
func (c snapshotCheck) verdict(s *writeset.State) *tx.Reject {
	if c.height != 0 && c.outdated && s.Overtaken(c.height) {
		return tx.ShownDiffers()
	}
	return nil
}
