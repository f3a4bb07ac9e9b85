package replicated

import (
	"math"
	"math/bits"

	"weir/app/auth"
	"weir/protocol/legacy"
)

// Transactions that use up block_work on pages take as long as a block may, and so do views that
// use up view_work. An organisation therefore gets only the fraction of either that it has left of
// the other. Adjacent keys share their pages, so this does not slow down sequential loads.

// LeastShare determines the part of a budget, 1 / LeastShare, that a busy block still grants.
const LeastShare = 8

// remainder returns the fraction of a budget that is left of another, but at least its LeastShare.
func remainder(budget, used, other uint64) uint64 {
	hi, lo := bits.Mul64(budget, other-min(used, other))
	left, _ := bits.Div64(hi, lo, other)
	return max(left, budget/LeastShare)
}

// SpentOnPages records the work that a transaction of an organisation has paid for pages.
func (w *SharedWork) SpentOnPages(org string, work uint64) {
	if w.x.Rules.Has(legacy.BudgetsAddUp) {
		return
	}
	if w.pages[""] += work; org != "" {
		w.pages[org] += work
	}
}

// PagesLeft returns the work that the next transaction of an organisation may pay for pages. It
// also keeps statements and the pool from adding up to more than block_work of them.
func (w *SharedWork) PagesLeft(org string) uint64 {
	if w.x.Rules.Has(legacy.BudgetsAddUp) {
		return math.MaxUint64
	}
	if len(w.by) > 0 && !w.parts().Several() { // without views, the shares need not be loaded
		org = ""
	}
	all := w.x.Params.BlockWork
	if o := w.by[org]; o != nil {
		all = remainder(all, o.Done, w.x.Params.ViewWork)
	}
	return all - min(all, w.pages[org])
}

// beside returns the parameters of o, the organisation of a view, with the view_work that the pages
// of its transactions have left.
func (w *SharedWork) beside(view uint32, o *orgWork) *auth.Parameters {
	pages := w.pages[w.org(view)]
	if pages == 0 {
		return &o.params
	}
	p := o.params
	p.ViewWork = min(p.ViewWork, remainder(w.x.Params.ViewWork, pages, w.x.Params.BlockWork))
	return &p
}

// Busy reports whether the fractions of block_work and view_work that a block has used add up to
// more than two thirds. txWork is that of its transactions.
func (w *SharedWork) Busy(txWork uint64) bool {
	p := &w.x.Params
	return !w.x.Rules.Has(legacy.BudgetsAddUp) &&
		remainder(p.ViewWork, txWork, p.BlockWork) < w.Done+p.ViewWork/3
}
