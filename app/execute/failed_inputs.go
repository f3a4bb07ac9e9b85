package execute

import (
	"slices"

	"weir/app/sysunits"
	"weir/app/units"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/state"
)

// MaxExclusionWork is the work that a block spends on showing that failed rows do not affect the
// views above theirs. The views that it does not reach are catalog.Unreadable.
const MaxExclusionWork = 1 << 18

// markFailedInputs sets catalog.FailedInputs and catalog.Unreadable in the status of each live
// view. Links and verifiers learn this without the plans and the failed rows of those below it.
func (b *blockMaintenance) markFailedInputs() {
	if !b.x.Rules.Supports(feature.Links) || !b.failuresChanged && !b.upgraded() {
		return
	}
	refuses := !b.x.Rules.Has(legacy.FailedRowsOnlyWarn)
	memo, budget := map[uint32]uint64{}, &batch.Budget{Left: MaxExclusionWork}
	var mark func(id uint32) uint64 // returns what the view passes on to those above it
	mark = func(id uint32) uint64 {
		def, st := b.x.Catalog.ByID(id), b.x.Status[id]
		if known, ok := memo[id]; ok || def == nil || def.Kind != catalog.View ||
			st.State != catalog.Live {
			return known
		}
		rows := uint64(0)
		for _, in := range def.Inputs {
			rows = max(rows, mark(in))
		}
		if own := st.ErrorCount > 0; refuses && (own && def.OnError() == "" ||
			(own || rows > 0) && def.OnError() == catalog.OnErrorFail) {
			rows = catalog.Unreadable
		}
		if rows == catalog.Unreadable && st.ErrorCount == 0 && budget.Left > 0 {
			rows = b.traceFailedInputs(id, budget)
		}
		if rows != st.Rows {
			st.Rows, b.x.Touched[id] = rows, true
		}
		memo[id] = max(rows, min(st.ErrorCount, catalog.FailedInputs))
		return memo[id]
	}
	for _, def := range b.x.Catalog.All() {
		mark(def.ID)
	}
}

// traceFailedInputs returns the mark of a view that may exclude the failed groups of its inputs.
func (b *blockMaintenance) traceFailedInputs(view uint32, budget *batch.Budget) uint64 {
	status := func(id uint32) (catalog.Status, bool) { return *b.x.Status[id], true }
	complete := sysunits.Completeness{
		Rules: b.x.Rules, Budget: budget,
		Errors: func(def *catalog.Relation) state.Reader { return b.ledger.Reader(units.RowsOf(def)) },
	}
	if complete.Check(&plan.Scan{Relation: view}, b.x.Catalog, status) != nil {
		return catalog.Unreadable
	}
	if slices.ContainsFunc(sysunits.Failures([]uint32{view}, b.x.Catalog, status),
		func(f catalog.Failure) bool { return f.View.SkipsFailedRows() }) {
		return catalog.FailedInputs
	}
	return 0
}
