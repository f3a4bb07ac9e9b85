package replicated

import (
	"maps"
	"slices"
	"strconv"

	"weir/app/auth"
	"weir/app/tx"
	"weir/stream/catalog"
)

// SharedWork is what the views of a block do, for each organisation by itself: one that fills its
// part of view_work stops its own views alone. With one organisation, and under version 1 of the
// rules, all views are together.
type SharedWork struct {
	Done uint64 // by all views

	x      *State
	roles  *Overlay
	shares *auth.Shares // nil until somebody asks
	by     map[string]*orgWork
	orgs   map[uint32]string // of views
	lent   uint64            // of the spare work
}

// orgWork is that of an organisation's views, under its part of the parameters.
type orgWork struct {
	ViewWork
	params auth.Parameters
	filled uint64 // rows of history that they have read
	// share is its part of view_work, and borrowed what it has done of the spare work.
	share, borrowed uint64
}

// NewSharedWork begins a block, whose roles are in an overlay.
func NewSharedWork(x *State, roles *Overlay) *SharedWork {
	return &SharedWork{x: x, roles: roles, by: map[string]*orgWork{}, orgs: map[uint32]string{}}
}

func (w *SharedWork) parts() *auth.Shares {
	if w.shares == nil {
		s := auth.Shares{}
		if w.x.Rules.Members {
			s = auth.LoadShares(w.roles)
		}
		w.shares = &s
	}
	return w.shares
}

// org is the organisation of a view, "" where nothing is divided.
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

func (w *SharedWork) of(view uint32) *orgWork {
	org := w.org(view)
	o := w.by[org]
	if o == nil {
		o = &orgWork{ViewWork: ViewWork{ByUse: w.x.Rules.BudgetsByUse}, params: w.x.Params}
		o.share = w.parts().Of(org, w.x.Params.ViewWork)
		o.params.BackfillRows = w.parts().Of(org, w.x.Params.BackfillRows)
		w.by[org] = o
	}
	o.params.ViewWork = o.share + o.borrowed + w.spare() - w.lent
	return o
}

// SpareShare says how much work the views of all organisations together may do beyond their shares,
// first come first served: view_work divided by it. Most shares go unused in most blocks.
const SpareShare = 2

func (w *SharedWork) spare() uint64 {
	if !w.x.Rules.BudgetsByUse || !w.parts().Several() {
		return 0
	}
	return w.x.Params.ViewWork / SpareShare
}

// borrow takes what an organisation has done beyond its share from the spare work.
func (w *SharedWork) borrow(o *orgWork) {
	now := min(max(o.Done, o.share), o.params.ViewWork) - o.share
	w.lent, o.borrowed = w.lent+now-o.borrowed, now
}

// Left is what a view may do before it would be stopped after the step. A live one owes some units.
func (w *SharedWork) Left(view uint32, live bool, owes uint64) int64 {
	o := w.of(view)
	return o.ViewWork.Left(&o.params, view, live, owes)
}

// Spent counts what a view has done.
func (w *SharedWork) Spent(view uint32, work uint64) {
	o := w.of(view)
	w.Done += work
	o.ViewWork.Spent(&o.params, view, work)
	w.borrow(o)
}

// Fills is how much work a view that is being filled may do, and how many rows of those that the
// block has left it may read; 0: it waits for the next block.
func (w *SharedWork) Fills(view uint32, left int64) (work, rows int64) {
	o := w.of(view)
	if w.x.Rules.CallWork && o.Full(&o.params) {
		return 0, 0
	}
	if w.parts().Several() {
		left = min(left, int64(o.params.BackfillRows-min(o.params.BackfillRows, o.filled)))
	}
	if !w.x.Rules.MeteredExecution {
		return int64(o.params.ViewWork), left
	}
	if o.Done > o.params.ViewWork/2 { // so that a piece has at least half, and live views the rest
		return 0, 0
	}
	return int64(o.params.ViewWork - o.Done), left
}

// Filled counts what filling a view has done, and the rows that it has read.
func (w *SharedWork) Filled(view uint32, work, rows int64) {
	o := w.of(view)
	w.Done += uint64(work)
	o.Done += uint64(work)
	o.filled += uint64(rows)
	w.borrow(o)
}

// Over reports whether Greatest has anything to decide.
func (w *SharedWork) Over() bool {
	//weir:unordered a disjunction does not depend on order
	for _, o := range w.by {
		if o.over(&o.params) {
			return true
		}
	}
	return false
}

// Greatest returns the view to stop for all others of its organisation, 0 for none: see ViewWork.
func (w *SharedWork) Greatest(views []uint32, did map[uint32]uint64, stopped bool) uint32 {
	for _, org := range slices.Sorted(maps.Keys(w.by)) {
		own := slices.DeleteFunc(slices.Clone(views), func(v uint32) bool { return w.org(v) != org })
		o := w.by[org]
		if id := o.Greatest(&o.params, own, did, stopped && org == ""); id != 0 {
			return id
		}
	}
	return 0
}

// Place refuses a new view where there are as many as the network can have, or as its organisation.
func (w *SharedWork) Place(cat *catalog.Catalog, org string) *tx.Reject {
	all, own := w.count(cat, org, func(*catalog.Relation) bool { return true })
	if all >= uint64(w.x.Params.Views) {
		return tooManyViews("the network has reached its maximum number of views", w.x.Params.Views)
	}
	if may := w.parts().Of(org, uint64(w.x.Params.Views)); w.parts().Several() && own >= may {
		return tooManyViews("organisation "+strconv.Quote(org)+" has "+strconv.FormatUint(own, 10)+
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

// Admit refuses more views that are not suspended than can run, of all or of an organisation.
func (w *SharedWork) Admit(
	cat *catalog.Catalog, org string, more int, resumed map[uint32]bool,
) *tx.Reject {
	if w.x.Rules.BudgetsByUse {
		return nil
	}
	all, own := w.count(cat, org, func(r *catalog.Relation) bool {
		st := w.x.Status[r.ID]
		return st == nil || st.State != catalog.Suspended || resumed[r.ID]
	})
	whole, may := w.x.RunningViews(), w.parts().Of(org, w.x.RunningViews())
	if all+uint64(more) <= whole && (own+uint64(more) <= may || !w.parts().Several()) {
		return nil
	}
	who := "the network's limit for the work of views"
	if all+uint64(more) <= whole {
		who = "of which organisation " + strconv.Quote(org) + " has a share"
	}
	rej := tx.RejectSQL("54000", "another view would exceed view_work, "+who)
	rej.Hint = "Drop or suspend a view."
	return rej
}

// count counts views: all, and those of an organisation.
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
