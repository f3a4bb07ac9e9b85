package replicated

import (
	"maps"
	"slices"
	"strconv"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// SharedWork budgets the work of views in a block separately for each organisation, so that one
// that exhausts its share of view_work stops only its own views. With a single organisation, and in
// protocol version 1, all views share one budget.
type SharedWork struct {
	Done uint64 // by all views

	x      *State
	roles  *Overlay
	shares *auth.Shares // loaded lazily
	by     map[string]*orgWork
	orgs   map[uint32]string // by view id
	lent   uint64            // spare work in use
	pages  map[string]uint64 // see SpentOnPages; "" has the total
}

// orgWork tracks the work of one organisation's views against its share of the parameters.
type orgWork struct {
	ViewWork
	params auth.Parameters
	filled uint64 // rows read by backfills
	logged uint64 // work on backlogs: see AffordBacklog
	// share is its portion of view_work, and borrowed is the spare work that it has used.
	share, borrowed uint64
}

// NewSharedWork returns the budget for a block. roles is the block's overlay of the auth unit.
func NewSharedWork(x *State, roles *Overlay) *SharedWork {
	return &SharedWork{
		x: x, roles: roles, by: map[string]*orgWork{}, orgs: map[uint32]string{},
		pages: map[string]uint64{},
	}
}

func (w *SharedWork) parts() *auth.Shares {
	if w.shares == nil {
		s := auth.Shares{}
		if w.x.Rules.Supports(feature.Members) {
			s = auth.LoadShares(w.roles).WithJointRoles()
		}
		w.shares = &s
	}
	return w.shares
}

// org returns the organisation of a view, or "" if the budget is not divided.
func (w *SharedWork) org(view uint32) string {
	if !w.parts().Several() {
		return ""
	}
	org, known := w.orgs[view]
	if def := w.x.Catalog.ByID(view); !known && def != nil {
		org = w.parts().Org(def.Owner)
		w.orgs[view] = org
	}
	return org
}

// Org returns the organisation of a role, or "" if the budget is not divided.
func (w *SharedWork) Org(role string) string {
	if !w.parts().Several() {
		return ""
	}
	return w.parts().Org(role)
}

// Usage returns the work that the views of a view's organisation have done, and its share.
func (w *SharedWork) Usage(view uint32) (used, share uint64) {
	o := w.of(view)
	return o.Done, min(o.share, w.beside(view, o).ViewWork)
}

func (w *SharedWork) of(view uint32) *orgWork {
	org := w.org(view)
	o := w.by[org]
	if o == nil {
		o = &orgWork{ViewWork: ViewWork{rules: w.x.Rules}, params: w.x.Params}
		o.share = w.parts().Of(org, w.x.Params.ViewWork)
		o.params.BackfillRows = w.parts().Of(org, w.x.Params.BackfillRows)
		w.by[org] = o
	}
	o.params.ViewWork = o.share + o.borrowed + w.spare() - w.lent
	return o
}

// SpareShare determines the spare work, view_work / SpareShare, that all organisations together may
// use beyond their shares, first come first served. Most shares go unused in most blocks.
const SpareShare = 2

func (w *SharedWork) spare() uint64 {
	if w.x.Rules.Has(legacy.IdleViewsReserveWork) || !w.parts().Several() {
		return 0
	}
	return w.x.Params.ViewWork / SpareShare
}

// borrow charges an organisation's work beyond its share to the spare work.
func (w *SharedWork) borrow(o *orgWork) {
	now := min(max(o.Done, o.share), o.params.ViewWork) - o.share
	w.lent, o.borrowed = w.lent+now-o.borrowed, now
}

// Left returns the work that a view may do without being suspended. owes is the current debt of a
// live view.
func (w *SharedWork) Left(view uint32, live bool, owes uint64) int64 {
	o := w.of(view)
	return o.ViewWork.Left(w.beside(view, o), view, live, owes)
}

// Spent records the work of a view.
func (w *SharedWork) Spent(view uint32, work uint64) {
	o := w.of(view)
	w.Done += work
	o.ViewWork.Spent(w.beside(view, o), view, work)
	w.borrow(o)
}

// BackfillLimits returns the work that a view's backfill may do, and how many of the block's
// remaining rows it may read. If rows is 0, it must wait for the next block.
func (w *SharedWork) BackfillLimits(view uint32, left int64) (work, rows int64) {
	if w.of(view); w.x.readsBehind(view) { // the first call for an organisation fixes its share
		return 0, 0
	}
	return w.LimitsWithoutInputs(view, left)
}

// LimitsWithoutInputs is BackfillLimits for work that does not read the inputs of the view.
func (w *SharedWork) LimitsWithoutInputs(view uint32, left int64) (work, rows int64) {
	o := w.of(view)
	if o.Full(&o.params) && !w.x.Rules.Has(legacy.ViewsOverrunBudgets) {
		return 0, 0
	}
	if w.parts().Several() {
		left = min(left, int64(o.params.BackfillRows-min(o.params.BackfillRows, o.filled)))
	}
	if w.x.Rules.Has(legacy.UnmeteredBackfills) {
		return int64(o.params.ViewWork), left
	}
	if o.Done > w.beside(view, o).ViewWork/2 { // a chunk gets at least half, live views the rest
		return 0, 0
	}
	return int64(o.params.ViewWork - o.Done), left
}

// SpentOnBackfill records the work and the rows of a backfill chunk.
func (w *SharedWork) SpentOnBackfill(view uint32, work, rows int64) {
	o := w.of(view)
	w.Done += uint64(work)
	o.Done += uint64(work)
	o.filled += uint64(rows)
	w.borrow(o)
}

// Over reports whether an organisation has exceeded its budget, so that Busiest must choose a view.
func (w *SharedWork) Over() bool {
	//weir:unordered a disjunction does not depend on order
	for _, o := range w.by {
		if o.over(&o.params) {
			return true
		}
	}
	return false
}

// Busiest returns the view to suspend because its organisation exceeded its budget, or 0; see
// ViewWork.
func (w *SharedWork) Busiest(views []uint32, work map[uint32]uint64, stopped bool) uint32 {
	for _, org := range slices.Sorted(maps.Keys(w.by)) {
		own := slices.DeleteFunc(slices.Clone(views), func(v uint32) bool { return w.org(v) != org })
		o := w.by[org]
		if id := o.Busiest(&o.params, own, work, stopped && org == ""); id != 0 {
			return id
		}
	}
	return 0
}

// CheckViewCount rejects a new view if the network or the organisation has reached its maximum
// number of views.
func (w *SharedWork) CheckViewCount(cat *catalog.Catalog, org string) *tx.Reject {
	if !w.x.Rules.Has(legacy.MemberUsesUpLimits) {
		// The transaction may have changed the roles, and may be rolled back, so it must neither use nor
		// set the shares of the block.
		w = NewSharedWork(w.x, w.roles)
	}
	all, own := w.count(cat, org, func(*catalog.Relation) bool { return true })
	if all >= uint64(w.x.Params.Views) {
		return tooManyViews("the network has reached its maximum number of views", w.x.Params.Views)
	}
	if allowed := w.parts().Of(org, uint64(w.x.Params.Views)); w.parts().Several() && own >= allowed {
		return tooManyViews("organisation "+txt.Quote(org)+" has "+strconv.FormatUint(own, 10)+
			" views, its share of those that the network can have", w.x.Params.Views)
	}
	return nil
}

func tooManyViews(message string, limit uint32) *tx.Reject {
	rej := tx.RejectSQL("53400", message)
	rej.Hint = "The parameter views is " + strconv.FormatUint(uint64(limit), 10) +
		". Drop a view, or raise it by a vote."
	return rej
}

// count returns the number of views that satisfy counts, in total and in one organisation.
func (w *SharedWork) count(
	cat *catalog.Catalog, org string, counts func(*catalog.Relation) bool,
) (all, own uint64) {
	for _, r := range cat.All() {
		if r.Kind == catalog.View && counts(r) {
			if all++; w.parts().Org(r.Owner) == org {
				own++
			}
		}
	}
	return all, own
}
