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

// Limits of a dry run. They are far above those of protocol version 3, so that they refuse only
// transactions that would stall the validators for many seconds or take gigabytes of memory.
const (
	// DryRunWork is the work limit as a multiple of block_work, at the prices of metered execution.
	DryRunWork = 4
	// DryRunBytes is the byte budget.
	DryRunBytes = 2 << 30
	// DryRunIndexBytes limits the bytes that the first block may copy into new indexes.
	DryRunIndexBytes = 1 << 30
	// dryRunFactor stops the dry run of a transaction that exceeds its declared work by this factor.
	// Block execution rejects it anyway.
	dryRunFactor = 32
)

// DryRun executes the statements of a transaction on a snapshot of a protocol version that has
// legacy.UnmeteredBytes and legacy.StaleLogDefinitions. It returns a rejection if that version
// would execute them too slowly or incorrectly, and leaves all other failures to block execution.
// It changes no state.
func DryRun(snap *replicated.Snapshot, t *tx.Tx) (rej *tx.Reject, err error) {
	defer replicated.Recover(&err)
	tr, err := Begin(FromSnapshot(snap), t.Signer(), t.Header.GetRole(), 0, false, nil)
	if err != nil {
		return nil, err
	}
	limit := DryRunWork * snap.Params().BlockWork
	work := min(limit, dryRunFactor*t.Declared)
	budget := &batch.Budget{Left: int64(work), Metered: true, Bytes: DryRunBytes}
	tr.s.Budget = budget
	failed := tr.dryRun(t)
	switch {
	case budget.Bytes == 0, budget.Gone() && work == limit,
		failed != nil && failed.Message == engine.ErrTooManyBytes.Msg:
		rej = tx.RejectSQL("54000", "the transaction would take too much time or memory for one block")
		rej.Hint = "Change fewer rows in one transaction. Index entries count like rows."
	case failed == nil && tr.indexFillBytes() > DryRunIndexBytes:
		rej = tx.RejectSQL("54000", fmt.Sprintf(
			"filling the indexes would copy more than %d MiB in one block", DryRunIndexBytes>>20))
		rej.Hint = "Each index holds a copy of the rows. Create fewer at once, lower backfill_rows " +
			"by a vote, or upgrade to protocol version 3."
	case failed != nil && (failed.Hint == writeset.HintStale || ddl.IsDryRunGuard(failed)):
		rej = failed
	}
	return rej, nil
}

func (t *Txn) dryRun(body *tx.Tx) (rej *tx.Reject) {
	defer func() {
		if invariant.Contain(recover()) != nil {
			rej = nil // block execution contains the panic too
		}
	}()
	for _, op := range body.Header.GetOperations() {
		st := op.GetStatement()
		if st == nil {
			continue
		}
		if rej := t.dryRunStatement(st.GetSql(), st.GetPath()); rej != nil {
			return rej
		}
	}
	return nil
}

func (t *Txn) dryRunStatement(text string, path []string) *tx.Reject {
	defer t.keepSigner()()
	text, rej := t.s.AssumeRole(text)
	if rej != nil {
		return rej
	}
	stmt, rej := t.s.Bind(text, path)
	if rej == nil {
		_, rej = t.run(stmt, nil)
	}
	return rej
}

// indexFillBytes returns the bytes that one block would copy into the new indexes. It stops
// counting above DryRunIndexBytes.
func (t *Txn) indexFillBytes() (size int64) {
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
			return rows > 0 && size <= DryRunIndexBytes
		})
	}
	return size
}
