package replicated

import (
	"weir/app/auth"
	"weir/protocol"
	"weir/protocol/legacy"
)

// BodyCalls limits the work of function calls in the constraints of a transaction without SQL. A
// transaction that exceeds it is rejected.
const BodyCalls = 1_000_000

// FreedEntries, multiplied by drain_rows, is the number of state entries that all views may free in
// a block, in addition to as many as they write. The default product is 1,000,000. A limit is
// needed because a day's rows may expire at once, and each deletion is journalled. The rest are
// freed in later blocks.
const FreedEntries = 100

// ReserveShare determines the reserve of ViewWork, which is view_work / ReserveShare.
const ReserveShare = 8

// ViewWork tracks the total work of views in a block. Once that reaches view_work, the busiest view
// is suspended. The others then share a reserve: each may use half of its remainder, but at most
// step_rows. That bounds the work of a block, whatever its transactions are.
type ViewWork struct {
	rules   protocol.Rules
	Done    uint64
	beyond  map[uint32]uint64 // work of each view after view_work was reached
	stopped bool              // the busiest view has been suspended
}

// Left returns the work that a view may do without being suspended. owes is the current debt of a
// live view.
func (w *ViewWork) Left(p *auth.Parameters, id uint32, live bool, owes uint64) int64 {
	left := p.StepRows - min(p.StepRows, w.beyond[id])
	if !w.rules.Has(legacy.IdleViewsReserveWork) { // which needs no reserve
		end := p.ViewWork + p.ViewWork/ReserveShare
		left = min(left, (end-min(end, max(w.Done, p.ViewWork)))/2)
	}
	left += p.ViewWork - min(p.ViewWork, w.Done)
	if live {
		allowed := p.StepRows + p.StepDebt
		left = min(left, allowed-min(allowed, owes))
	}
	return int64(left)
}

// Spent records the work of a view.
func (w *ViewWork) Spent(p *auth.Parameters, id uint32, work uint64) {
	before := max(w.Done, p.ViewWork)
	w.Done += work
	if more := max(w.Done, p.ViewWork) - before; more > 0 {
		if w.beyond == nil {
			w.beyond = map[uint32]uint64{}
		}
		w.beyond[id] += more
	}
}

// Full reports whether the views have used up the block's budget, so that backfills must wait.
func (w *ViewWork) Full(p *auth.Parameters) bool { return w.Done >= p.ViewWork }

// over reports whether the views have exceeded the budget and none has been suspended for it yet.
func (w *ViewWork) over(p *auth.Parameters) bool { return !w.stopped && w.Done > p.ViewWork }

// Busiest returns, at most once per block, the view to suspend for exceeding the shared budget, or
// 0. It is the first view with the most work, provided that this exceeds step_rows. stopped means
// that a view was just suspended for its own budget, which is sufficient.
func (w *ViewWork) Busiest(
	p *auth.Parameters, views []uint32, work map[uint32]uint64, stopped bool,
) (id uint32) {
	if !w.over(p) {
		return 0
	}
	if w.stopped = true; stopped {
		return 0
	}
	for _, v := range views {
		if work[v] > max(p.StepRows, work[id]) {
			id = v
		}
	}
	return id
}
