package execute

import "weir/stream/catalog"

// viewBudget gives the engine the work limit of each view in a step.
type viewBudget struct{ b *Block }

// Left implements engine.Budget.
func (v viewBudget) Left(id uint32) int64 {
	st := v.b.x.Status[id]
	return v.b.viewWork.Left(id, st.State == catalog.Live, st.Debt+v.b.metered[id])
}

// Spent implements engine.Budget.
func (v viewBudget) Spent(id uint32, work int64) {
	v.b.viewWork.Spent(id, uint64(work))
}
