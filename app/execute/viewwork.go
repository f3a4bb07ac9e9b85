package execute

import (
	"weir/stream/catalog"
	"weir/stream/engine"
)

// viewBudget tells the engine what each view may do in a step.
type viewBudget struct{ b *Block }

// Left implements engine.Budget.
func (v viewBudget) Left(id uint32) int64 {
	st := v.b.x.Status[id]
	return v.b.viewed.Left(id, st.State == catalog.Live, st.Debt+v.b.metered[id])
}

// Spent implements engine.Budget.
func (v viewBudget) Spent(id uint32, work int64) {
	v.b.viewed.Spent(id, uint64(work))
}

// indexWork is what entries of a view's indexes cost that have changed: as much as rows that it
// writes.
func (b *Block) indexWork(entries int) int64 {
	if !b.x.Rules.CallWork {
		return int64(entries)
	}
	return engine.SinkWork * int64(entries)
}
