package execute

import (
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/engine"
)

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

// indexWork returns the work of changing index entries of a view. An entry costs as much as a row
// of the view.
func (b *Block) indexWork(entries int) int64 {
	if !b.x.Rules.Supports(feature.CallWork) {
		return int64(entries)
	}
	return engine.SinkWork * int64(entries)
}
