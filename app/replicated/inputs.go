package replicated

import (
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// Source returns the stream or view from which a relation derives, or else the relation itself.
func (x *State) Source(id uint32) uint32 {
	if r := x.Catalog.ByID(id); r != nil && r.Of != 0 {
		return r.Of
	}
	return id
}

// Upcoming returns the relation that newly bound definitions read for id: its successor if it has
// one, and otherwise id.
func (x *State) Upcoming(id uint32) uint32 {
	if s := catalog.SuccessorOf(id); x.Status[s] != nil {
		return s
	}
	return id
}

// InputOf returns the stream or view that the view def actually reads for its input in.
func (x *State) InputOf(def *catalog.Relation, in uint32) uint32 {
	if def.Kind == catalog.Successor {
		return x.Upcoming(x.Source(in))
	}
	return x.Source(in)
}

// InOrder returns the relations and successors in dependency order.
func (x *State) InOrder() []*catalog.Relation {
	all, _ := x.Catalog.InOrder()
	return append(all, x.Catalog.Successors()...)
}

// CompleteFrom returns, for each input of a view, the offset from which it is currently complete;
// see catalog.Status.CompleteFrom.
func (x *State) CompleteFrom(def *catalog.Relation) []uint64 {
	out := make([]uint64, len(def.Inputs))
	complete := true
	for i, in := range def.Inputs {
		for _, at := range x.Status[x.InputOf(def, in)].CompleteFrom {
			out[i] = max(out[i], at)
		}
		if x.isPrunedHistory(in) {
			out[i] = catalog.PrunedHistory
		}
		complete = complete && out[i] == 0
	}
	if complete {
		return nil
	}
	return out
}

// isPrunedHistory reports whether id is a history from which retention has removed versions.
func (x *State) isPrunedHistory(id uint32) bool {
	table := x.Catalog.ByID(x.Source(id))
	return table != nil && table.ID != id && table.Options.Get(catalog.OptionGap) == catalog.GapPruned
}

// CheckRetained refuses to backfill a view from a stream or history whose rows have expired, unless
// the statement specifies FROM RETAINED.
func (x *State) CheckRetained(def *catalog.Relation, fromRetained bool, hint string) *tx.Reject {
	if fromRetained {
		return nil
	}
	if def.IsSevered() {
		return sysunits.Severed(def)
	}
	for _, in := range def.Inputs {
		id := x.Source(in)
		st, of := x.Status[id], x.Catalog.ByID(id)
		if x.isPrunedHistory(in) {
			rej := tx.RejectSQL("55000", txt.Sprintf(
				"%q reads the history of %q, which has lost old versions to its retention", def.Name, of.Name))
			rej.Hint = hint
			return rej
		}
		if st == nil || of.Kind != catalog.Stream || len(st.CompleteFrom) == 0 {
			continue
		}
		rej := tx.RejectSQL("55000", txt.Sprintf(
			"%q reads the stream %q, which is complete only from offset %d on", def.Name,
			of.Name, st.CompleteFrom[0]))
		rej.Hint = hint
		return rej
	}
	return nil
}

// CheckInputsLive rejects a view with a suspended input. An input that is being backfilled is
// allowed; the view waits for it.
func (x *State) CheckInputsLive(def *catalog.Relation) *tx.Reject {
	for _, in := range def.Inputs {
		if st := x.Status[x.Upcoming(x.Source(in))]; st != nil && st.State == catalog.Suspended {
			rej := tx.Rejectf(tx.CodeSuspended, "an input of the view is suspended")
			rej.Hint = "Resume it first."
			return rej
		}
	}
	return nil
}

// RaiseInputCompleteFrom raises the offset from which a view has seen all rows of an input.
func (x *State) RaiseInputCompleteFrom(v *catalog.Relation, input int, from uint64) {
	st := x.Status[v.ID]
	if from == 0 || len(st.CompleteFrom) > 0 && st.CompleteFrom[input] >= from {
		return
	}
	list := make([]uint64, len(v.Inputs))
	copy(list, st.CompleteFrom)
	list[input] = from
	st.CompleteFrom = list
	x.Touched[v.ID] = true
}

// RaiseCompleteFrom raises the offset from which a stream is complete.
func (x *State) RaiseCompleteFrom(id uint32, from uint64) {
	st := x.Status[id]
	if from > 0 && (len(st.CompleteFrom) == 0 || st.CompleteFrom[0] < from) {
		st.CompleteFrom = []uint64{from}
		x.Touched[id] = true
	}
}

// LacksRows reports whether a new backfill of a view would lack rows of a stream or a history that
// its status does not admit to. It needs the engine only for a successor that has yet to inherit.
func (x *State) LacksRows(view *catalog.Relation) bool {
	had := x.Status[view.ID].CompleteFrom
	for i, from := range x.CompleteFrom(view) {
		in := view.Inputs[i]
		lost := from > 0 && (had == nil || from > had[i])
		if lost && x.Catalog.ByID(x.Source(in)).Kind != catalog.View &&
			(view.Inherits() == nil || x.Engine.Scans(view.ID, in)) {
			return true
		}
	}
	return false
}

// BackfilledInputs returns the inputs of which no row may expire, some more than once. A backfill
// needs even those that it has read, because a suspension can make it start over.
func (x *State) BackfilledInputs() (out []uint32) {
	for _, view := range x.Engine.AllFilling() {
		for _, in := range x.Catalog.ByID(view).Inputs {
			if !x.Status[view].Ended() && x.Engine.Scans(view, in) {
				out = append(out, in)
			}
		}
	}
	return out
}

// Unread returns, for each stream that a backfill or a backlog may have to read, the smallest such
// offset.
func (x *State) Unread() map[uint32]uint64 {
	least := map[uint32]uint64{}
	note := func(id uint32, offset int64) {
		id = x.Source(id)
		if at, ok := least[id]; !ok || uint64(offset) < at {
			least[id] = uint64(offset)
		}
	}
	if x.Rules.Has(legacy.InterruptedBackfillLosesRows) {
		x.Engine.EachUnread(note)
	} else {
		for _, in := range x.BackfilledInputs() {
			note(in, 0)
		}
	}
	for _, view := range x.Engine.AllBehind() {
		//weir:unordered a minimum does not depend on order
		for id, offset := range x.pinned(view).Unread {
			note(id, offset)
		}
	}
	return least
}
