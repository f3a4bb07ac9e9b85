package execute

import "iter"

// debtBlocks is the number of blocks over which a view's debt approaches half of step_debt.
const debtBlocks = 8

// Headroom yields, for each view that has run in the block, the percentage of that work
// which it may do in the next one. That leaves half of step_debt and of view_work for bursts, such
// as windows that close. The order is unspecified, so it must not affect replicated state.
func (b *blockState) Headroom() iter.Seq2[uint32, uint64] {
	return func(yield func(uint32, uint64) bool) {
		p := &b.x.Params
		//weir:unordered the caller takes minima
		for id, work := range b.metered {
			st := b.x.Status[id]
			if st == nil || work == 0 {
				continue
			}
			allowed := int64(p.StepRows) + (int64(p.StepDebt/2)-int64(st.Debt))/debtBlocks
			used, share := b.viewWork.Usage(id)
			own, shared := 100*uint64(max(allowed, 0))/work, 100*(share/2)/max(used, 1)
			if !yield(id, min(own, shared)) {
				return
			}
		}
	}
}

// InputRows returns the number of rows that the block has passed to views, by relation.
func (b *Block) InputRows() map[uint32]uint64 { return b.inputRows }

// Org returns the organisation whose budget a role's views use, or "" if there is only one.
func (b *Block) Org(role string) string { return b.viewWork.Org(role) }
