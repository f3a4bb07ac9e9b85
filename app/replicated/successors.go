package replicated

import (
	"slices"
	"strconv"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// Ready reports whether a group of successors can replace their views. That is the case once all
// are backfilled, or if none of the views is live anyway. A successor that was suspended during its
// backfill does not replace a live view, nor one that can catch up but not be rebuilt. One that
// inherits or hands over must be complete, as it is once its group Switches.
func (x *State) Ready(group []*catalog.Relation) bool {
	if catalog.Switches(group) {
		return !slices.ContainsFunc(group, func(s *catalog.Relation) bool {
			return x.Status[s.ID].State == catalog.Backfilling
		})
	}
	live, wait := false, false
	for _, s := range group {
		st, was := x.Status[s.ID], x.Status[s.Of]
		needed := x.Running(s.Of) || s.HandsOver() || s.Inherits() != nil ||
			was.Watermark != nil && x.Irreplaceable(x.Catalog, x.Catalog.ByID(s.Of)) ||
			x.restartsLater(s)
		live = live || needed
		wait = wait || st.State == catalog.Backfilling || st.State == catalog.Suspended && needed
	}
	return !live || !wait
}

// restartsLater reports whether a successor only waits for a privilege or an input. One that is
// rebuilt because of another does not count, or its owner could hold that up.
func (x *State) restartsLater(s *catalog.Relation) bool {
	st := x.Status[s.ID]
	return !x.Rules.Has(legacy.ReplacementStalls) && !x.Catalog.ReadsNext(s) &&
		(st.Reason == ReasonRevoked || st.Reason == engine.ReasonInput)
}

// BackfillNotices returns a notice for each of the views that is still being backfilled, or whose
// successor is.
func (x *State) BackfillNotices(views []uint32) (out []tx.Notice) {
	for _, id := range views {
		if n := x.backfillNotice(id); n != nil {
			out = append(out, *n)
		}
	}
	return out
}

func (x *State) backfillNotice(id uint32) *tx.Notice {
	st := x.Status[id]
	if st == nil {
		return nil
	}
	name, pace := txt.Quote(x.Catalog.ByID(id).Name), strconv.FormatUint(x.Params.BackfillRows, 10)
	switch {
	case st.State == catalog.Backfilling && st.Watermark != nil:
		return &tx.Notice{
			SQLState: "00000",
			Message:  "materialized view " + name + " is catching up",
			Hint:     "It can be queried once it has read what it has missed, " + pace + " rows a block.",
		}
	case st.State == catalog.Backfilling:
		n := &tx.Notice{
			SQLState: "00000",
			Message:  "materialized view " + name + " is being filled from the rows of its inputs",
			Hint:     "It can be queried once it has read them all, " + pace + " rows a block.",
		}
		if x.Rules.Has(legacy.InterruptedBackfillLosesRows) &&
			!x.Rules.Has(legacy.SuspensionDiscardsState) && x.Catalog.ReadsExpiring(x.Catalog.ByID(id)) {
			n.Hint += " If it is suspended in the middle of a table or view, it must start again, " +
				"without the rows that have expired."
		}
		return n
	case x.Upcoming(id) != id:
		return &tx.Notice{
			SQLState: "00000",
			Message: "materialized view " + name +
				" keeps using its old query while the new one reads the rows of its inputs",
			Hint: "It changes once the new one has read them all, " + pace + " rows a block.",
		}
	}
	return nil
}
