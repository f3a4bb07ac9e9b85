package replicated

import (
	"strconv"

	"weir/app/tx"
	"weir/stream/catalog"
)

// RunningViews is how many views can run: their budgets and the share of backfills fit view_work.
func (x *State) RunningViews() uint64 {
	return (x.Params.ViewWork - x.Params.BackfillRows) / x.Params.StepRows
}

// RoomFor reports whether n more views can run beside all that do.
func (x *State) RoomFor(n int) bool {
	if x.Rules.BudgetsByUse {
		return true
	}
	for _, r := range append(x.Catalog.All(), x.Catalog.Successors()...) {
		if st := x.Status[r.ID]; (r.Kind == catalog.View || r.Kind == catalog.Successor) &&
			st != nil && st.State != catalog.Suspended {
			n++
		}
	}
	return uint64(n) <= x.RunningViews()
}

// Ready reports whether successors that belong together take the places of their views: once all of
// them are filled, or if none of those views answers anyway. One that was suspended while it was
// filled keeps its view as it is.
func (x *State) Ready(group []*catalog.Relation) bool {
	answer, wait := false, false
	for _, s := range group {
		st, was := x.Status[s.ID], x.Status[s.Of]
		answer = answer || was.State == catalog.Live
		wait = wait || st.State == catalog.Backfilling ||
			st.State == catalog.Suspended && was.State == catalog.Live
	}
	return !answer || !wait
}

// Unfilled tells of which views, or next definitions of views, not all inputs have been read yet.
func (x *State) Unfilled(views []uint32) (out []tx.Notice) {
	for _, id := range views {
		if n := x.unfilled(id); n != nil {
			out = append(out, *n)
		}
	}
	return out
}

func (x *State) unfilled(id uint32) *tx.Notice {
	st := x.Status[id]
	if st == nil {
		return nil
	}
	name, pace := strconv.Quote(x.Catalog.ByID(id).Name), strconv.FormatUint(x.Params.BackfillRows, 10)
	switch {
	case st.State == catalog.Backfilling:
		return &tx.Notice{
			SQLState: "00000",
			Message:  "materialized view " + name + " is being filled from the rows of its inputs",
			Hint:     "It answers once it has read them all, " + pace + " rows a block.",
		}
	case x.Upcoming(id) != id:
		return &tx.Notice{
			SQLState: "00000",
			Message: "materialized view " + name +
				" answers by its old query while the new one reads the rows of its inputs",
			Hint: "It changes once the new one has read them all, " + pace + " rows a block.",
		}
	}
	return nil
}
