package optimistic

import (
	"fmt"

	"weir/app/ddl"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/engine"
)

// Limits of a rehearsal. They are far above those of version 3, so that only a transaction which
// would stall the validators for many seconds, or take gigabytes, is refused.
const (
	// RehearsalWork is how many times block_work it may take, at the prices of metered execution.
	RehearsalWork = 4
	// RehearsalBytes is its budget of bytes.
	RehearsalBytes = 2 << 30
	// RehearsalIndexBytes is how much the first block may copy into the indexes that it creates.
	RehearsalIndexBytes = 1 << 30
	// rehearsalFactor ends the rehearsal of a transaction that is far beyond the work it declares: its
	// block rejects it.
	rehearsalFactor = 32
)

// Rehearse runs the statements of a transaction over a snapshot of a protocol version without
// MeteredExecution and StagedReads, and refuses what such a version executes too slowly or wrongly.
// Any other failure is left to the block. It changes nothing.
func Rehearse(snap *replicated.Snapshot, t *tx.Tx) (rej *tx.Reject, err error) {
	defer replicated.Recover(&err)
	tr, err := Begin(On(snap), t.Signer(), t.Header.GetRole(), 0, false, nil)
	if err != nil {
		return nil, err
	}
	most := RehearsalWork * snap.Params().BlockWork
	work := min(most, rehearsalFactor*t.Declared)
	budget := &batch.Budget{Left: int64(work), Metered: true, Bytes: RehearsalBytes}
	tr.s.Budget = budget
	failed := tr.rehearse(t)
	switch {
	case budget.Bytes == 0, budget.Gone() && work == most,
		failed != nil && failed.Message == engine.ErrTooManyBytes.Msg:
		rej = tx.RejectSQL("54000", "the transaction would take too much time or memory for one block")
		rej.Hint = "Change fewer rows in one transaction. Index entries count like rows."
	case failed == nil && tr.indexFillBytes() > RehearsalIndexBytes:
		rej = tx.RejectSQL("54000", fmt.Sprintf(
			"filling the indexes would copy more than %d MiB in one block", RehearsalIndexBytes>>20))
		rej.Hint = "Each index holds a copy of the rows. Create fewer at once, lower backfill_rows " +
			"by a vote, or upgrade to protocol version 3."
	case failed != nil && (failed.Hint == writeset.HintStale || ddl.Guards(failed)):
		rej = failed
	}
	return rej, nil
}

func (t *Trial) rehearse(body *tx.Tx) (rej *tx.Reject) {
	defer func() {
		if invariant.Contain(recover()) != nil {
			rej = nil // the block contains it in the same way
		}
	}()
	for _, op := range body.Header.GetOperations() {
		st := op.GetStatement()
		if st == nil {
			continue
		}
		stmt, rej := t.s.Bind(st.GetSql(), st.GetPath())
		if rej == nil {
			_, rej = t.run(stmt, nil)
		}
		if rej != nil {
			return rej
		}
	}
	return nil
}

// indexFillBytes is what one block would copy into the new indexes. It stops beyond the limit.
func (t *Trial) indexFillBytes() (size int64) {
	t.s.Budget = nil
	rows := int64(t.s.X.Params.BackfillRows)
	for _, x := range t.s.Catalog().Indexes(0) {
		if t.on.X.Catalog.IndexByID(x.ID) != nil || t.s.Relation(x.Of) == nil {
			continue
		}
		t.s.Overlay(t.s.RowsOf(x.Of)).Scan(nil, nil, func(key, entry []byte) bool {
			if rows--; rows >= 0 {
				size += int64(len(key) + len(entry))
			}
			return rows > 0 && size <= RehearsalIndexBytes
		})
	}
	return size
}
