package execute

import (
	"cmp"
	"math"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/engine"
)

// This file preserves legacy.UnmeteredBytes.

// ChangeWork limits the work of unique constraints and foreign keys in a transaction without SQL.
const ChangeWork = 1_000_000

// OwnWork is the allowance of a transaction for each unit that it counts towards its block.
const OwnWork = 16

func (b *blockExecutor) legacyBudget(t *tx.Tx) *batch.Budget {
	if !b.x.Rules.Supports(feature.DeclaredWork) {
		return nil
	}
	return &batch.Budget{Left: cmp.Or(int64(min(t.Declared, math.MaxInt64)), ChangeWork)}
}

func legacyAllowance(t *tx.Tx) int64 {
	return OwnWork*int64(t.Work()) + table.KiBWork*int64(t.Unpacked>>10)
}

// legacyCheckOverrun also checks the function calls, which have an allowance of their own.
func (b *blockExecutor) legacyCheckOverrun(t *tx.Tx, a allowance) *tx.Reject {
	limit := min(ChangeWork, a.own+b.pool())
	switch {
	case b.s.Budget.Gone():
		return overrun(t, a.rows, limit, "")
	case a.limit != 0 && a.calls < replicated.BodyCalls && b.s.Calls.Out():
		return overrun(t, a.calls, limit, "")
	}
	return nil
}

// legacyChargeIndexes charges a view for index entries, which the engine omits, and returns that.
func (b *blockState) legacyChargeIndexes(view uint32, entries int) (work int64) {
	if work = int64(entries); !b.x.Rules.Has(legacy.UnmeteredCalls) {
		work *= engine.SinkWork
		b.viewWork.Spent(view, uint64(work))
	}
	b.costs[view] += uint64(work)
	return work
}
