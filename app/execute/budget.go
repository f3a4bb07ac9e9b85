package execute

import (
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// charge counts the metered rows of a view's step towards its budget of this block, and the entries
// of its indexes that changed.
func (b *Block) charge(v *engine.ViewResult, indexed int) {
	if b.metered == nil {
		b.metered, b.costs = map[uint32]uint64{}, map[uint32]uint64{}
	}
	index := b.indexWork(indexed)
	b.metered[v.ID] += uint64(v.Meter.Rows + index)
	b.rows += uint64(v.Meter.Rows + index)
	if b.x.Rules.MeteredExecution { // the engine has charged for the indexes
		index = 0
	} else if b.x.Rules.CallWork {
		b.viewed.Spent(v.ID, uint64(index))
	}
	b.costs[v.ID] += uint64(v.Meter.Cost + index)
}

// stopSpenders suspends the views of a step that owe more than step_debt already, so that the
// block's next statements do not make them do more.
func (b *Block) stopSpenders(res *engine.Result) {
	if !b.x.Rules.JudgedSteps {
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
	if !b.x.Rules.CallWork || !b.viewed.Over() {
		return
	}
	live := slices.DeleteFunc(slices.Sorted(maps.Keys(b.metered)), func(id uint32) bool {
		st := b.x.Status[id]
		return st == nil || st.State != catalog.Live
	})
	if id := b.viewed.Greatest(live, b.costs, stopped); id != 0 {
		b.suspend(id, replicated.ReasonBudget)
	}
}

// settle closes the books of the block: what a view did beyond its budget (the parameter
// step_rows) becomes its debt, what it left of it pays debt off, and a view that owes more than
// step_debt is suspended with the reason BUDGET, what reads it with it.
func (b *Block) settle() {
	ids := slices.Sorted(maps.Keys(b.metered))
	if !b.x.DebtFree {
		ids = slices.Sorted(maps.Keys(b.x.Status))
	}
	b.x.DebtFree = true
	for _, id := range ids {
		st := b.x.Status[id]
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
		}
	}
}
