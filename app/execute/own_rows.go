package execute

import (
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/sql"
)

// checkOwnRows rejects a DELETE on a stream that would miss rows which the transaction has appended
// before it. A statement with a result digest is exempt: a session sends all rows first, whenever
// they were inserted, and has made this check in the order of its statements.
func (b *blockExecutor) checkOwnRows(stmt sql.Statement) *tx.Reject {
	if b.x.Rules.Has(legacy.DeleteMissesOwnRows) || b.s.Digest != nil || len(b.appended) == 0 {
		return nil
	}
	cat := b.s.Catalog()
	for _, d := range sql.Retractions(cat, stmt) {
		next := map[uint32]uint64{}
		for _, e := range b.appended {
			a := e.(*appendEffect)
			id := a.rel.Def.ID
			rows := sql.OwnRows{
				Stream: id, Cols: a.cols, N: int(a.batch.Rows), Height: b.height, Time: b.now,
				Offset: int64(b.ledger.Log(units.Log(id)).Next() + next[id]), Producer: a.producer(),
			}
			next[id] += uint64(rows.N)
			if rej := b.checkMissed(rows, d); rej != nil {
				return rej
			}
		}
	}
	return nil
}

func (b *blockExecutor) checkMissed(rows sql.OwnRows, d *sql.Delete) *tx.Reject {
	// Pay for the values before they are built.
	if !b.s.Budget.Charge(int64(rows.N), int64(rows.N)*int64(len(rows.Cols)+5)*engine.DatumBytes) {
		panic(batch.Exhausted{})
	}
	query, missed := rows.MissedBy(b.s.Catalog(), d)
	if query != nil {
		found, rej := b.s.AnswerAll(query)
		if rej != nil {
			return rej
		}
		missed = len(found.Rows) > 0
	}
	if !missed {
		return nil
	}
	rej := tx.RejectSQL("0A000", rows.Message(b.s.Catalog()))
	rej.Hint = sql.OwnRowsHint
	return rej
}
