package replicated

import "weir/app/auth"

// BodyCalls is how many units of work the calls of functions may take that the constraints of a
// body's rows make, if it has no SQL. Beyond it the body is refused.
const BodyCalls = 1_000_000

// FreedEntries is how many entries of state all views together may forget in a block for each row
// of drain_rows, 1,000,000 by default, beside as many as they write: a day of rows may end at once,
// and each is written down as gone. The others go with the next blocks.
const FreedEntries = 100

// ReserveShare says how large the reserve of ViewWork is: view_work divided by it.
const ReserveShare = 8

// ViewWork is what the views of a block have done together. Once that is view_work, the greatest of
// them is stopped, and each of the others may do step_rows more in this block: so no block does
// more than twice view_work, whatever its transactions ask for.
//
// That bound needs a limit on the number of views. With ByUse there is none: instead the others
// share a reserve, of which each may take half of what is left.
type ViewWork struct {
	ByUse   bool
	Done    uint64
	beyond  map[uint32]uint64 // what each did after view_work was reached
	stopped bool              // the greatest
}

// Left is what a view may do before it would be stopped after the step. A live one owes some units.
func (w *ViewWork) Left(p *auth.Parameters, id uint32, live bool, owes uint64) int64 {
	left := p.StepRows - min(p.StepRows, w.beyond[id])
	if w.ByUse {
		end := p.ViewWork + p.ViewWork/ReserveShare
		left = min(left, (end-min(end, max(w.Done, p.ViewWork)))/2)
	}
	left += p.ViewWork - min(p.ViewWork, w.Done)
	if live {
		may := p.StepRows + p.StepDebt
		left = min(left, may-min(may, owes))
	}
	return int64(left)
}

// Spent counts what a view has done.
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

// Full reports whether the views have done what they may in a block: backfills wait for the next.
func (w *ViewWork) Full(p *auth.Parameters) bool { return w.Done >= p.ViewWork }

// over reports whether the views have done more than they may, and none was stopped for it yet.
func (w *ViewWork) over(p *auth.Parameters) bool { return !w.stopped && w.Done > p.ViewWork }

// Greatest returns the view to stop for all, once in a block, 0 for none: the first of those that
// have done most, beyond step_rows. stopped says that one has just been stopped for itself.
func (w *ViewWork) Greatest(
	p *auth.Parameters, views []uint32, did map[uint32]uint64, stopped bool,
) (id uint32) {
	if !w.over(p) {
		return 0
	}
	if w.stopped = true; stopped {
		return 0
	}
	for _, v := range views {
		if did[v] > max(p.StepRows, did[id]) {
			id = v
		}
	}
	return id
}
