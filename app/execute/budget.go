package execute

import (
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// charge adds the work of a view's step, and of its changed index entries, to the view's totals for
// this block.
func (b *blockState) charge(v *engine.ViewResult, indexed int) {
	index := engine.SinkWork * int64(indexed) // an entry costs as much as a row of the view
	if b.x.Rules.Has(legacy.UnmeteredBytes) { // otherwise Meter.Cost includes the indexes
		index = b.legacyChargeIndexes(v.ID, indexed)
	}
	b.metered[v.ID] += uint64(v.Meter.Rows + index)
	b.rows += uint64(v.Meter.Rows + index)
	b.costs[v.ID] += uint64(v.Meter.Cost)
}

// suspendOverBudget suspends the views of a step whose debt already exceeds step_debt, so that
// later transactions in the block cause no more work for them. If the views together have exceeded
// view_work, it also suspends the most expensive one.
func (b *blockState) suspendOverBudget(res *engine.Result) {
	if b.x.Rules.Has(legacy.ViewsOverrunBudgets) {
		return
	}
	stopped := slices.ContainsFunc(res.Suspensions, func(s engine.Suspension) bool {
		return s.Reason == replicated.ReasonBudget
	})
	for i := range res.Views {
		id := res.Views[i].ID
		st := b.x.Status[id]
		if st.State == catalog.Live &&
			st.Debt+b.metered[id] > b.x.Params.StepRows+b.x.Params.StepDebt {
			b.suspend(id, replicated.ReasonBudget)
			stopped = true
		}
	}
	if !b.viewWork.Over() {
		return
	}
	live := slices.DeleteFunc(slices.Sorted(maps.Keys(b.metered)), func(id uint32) bool {
		st := b.x.Status[id]
		return st == nil || st.State != catalog.Live
	})
	if id := b.viewWork.Busiest(live, b.costs, stopped); id != 0 {
		b.suspend(id, replicated.ReasonBudget)
	}
}

// updateDebts updates the debt of each view at the end of the block. Work beyond the parameter
// step_rows adds to the debt, and unused work pays it off. A view whose debt exceeds step_debt is
// suspended with the reason BUDGET, together with its dependents. It returns the views that were
// already overflown.
func (b *blockMaintenance) updateDebts() (overflown []uint32) {
	ids := slices.Sorted(maps.Keys(b.metered))
	if !b.x.DebtFree {
		ids = slices.Sorted(maps.Keys(b.x.Status))
	}
	b.x.DebtFree = true
	var overrun []uint32
	for _, id := range ids {
		st := b.x.Status[id]
		if st != nil && st.State != catalog.Live && st.Debt > 0 {
			if b.x.DebtFree = false; b.overflown(id) {
				overflown = append(overflown, id)
			}
		}
		if st == nil || st.State != catalog.Live || b.metered[id] <= b.x.Params.StepRows && st.Debt == 0 {
			continue
		}
		before := st.Debt
		st.Debt += b.metered[id]
		st.Debt -= min(st.Debt, b.x.Params.StepRows)
		b.x.DebtFree = b.x.DebtFree && st.Debt == 0
		if st.Debt != before {
			b.x.Touched[id] = true
		}
		if st.Debt > b.x.Params.StepDebt {
			b.suspend(id, replicated.ReasonBudget)
			overrun = append(overrun, id)
		}
	}
	b.heal(overrun)
	return overflown
}

// viewBudget gives the engine the work limit of each view in a step.
type viewBudget struct{ b *blockState }

// Left implements engine.Budget.
func (v viewBudget) Left(id uint32) int64 {
	st := v.b.x.Status[id]
	return v.b.viewWork.Left(id, st.State == catalog.Live, st.Debt+v.b.metered[id])
}

// Spent implements engine.Budget.
func (v viewBudget) Spent(id uint32, work int64) {
	v.b.viewWork.Spent(id, uint64(work))
}
