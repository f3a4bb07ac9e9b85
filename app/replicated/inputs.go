package replicated

import (
	"fmt"
	"math"

	"weir/app/tx"
	"weir/stream/catalog"
)

// Source is the stream or view that a relation belongs to, or the relation itself.
func (x *State) Source(id uint32) uint32 {
	if r := x.Catalog.ByID(id); r != nil && r.Of != 0 {
		return r.Of
	}
	return id
}

// Upcoming is what definitions read that are bound now: the successor of a view, if it has one.
func (x *State) Upcoming(id uint32) uint32 {
	if s := catalog.SuccessorOf(id); x.Status[s] != nil {
		return s
	}
	return id
}

// InputOf is the stream or view that a view reads under the id of an input.
func (x *State) InputOf(def *catalog.Relation, in uint32) uint32 {
	if def.Kind == catalog.Successor {
		return x.Upcoming(x.Source(in))
	}
	return x.Source(in)
}

// InOrder lists the relations and successors, each after those that it reads.
func (x *State) InOrder() []*catalog.Relation {
	all, _ := x.Catalog.InOrder()
	return append(all, x.Catalog.Successors()...)
}

// CompleteFrom is from where on the inputs of a view are complete now: see
// catalog.Status.CompleteFrom.
func (x *State) CompleteFrom(def *catalog.Relation) []uint64 {
	out := make([]uint64, len(def.Inputs))
	whole := true
	for i, in := range def.Inputs {
		for _, at := range x.Status[x.InputOf(def, in)].CompleteFrom {
			out[i] = max(out[i], at)
		}
		whole = whole && out[i] == 0
	}
	if whole {
		return nil
	}
	return out
}

// Retained refuses to fill a view from a stream that has forgotten rows, unless the statement says
// so.
func (x *State) Retained(def *catalog.Relation, said bool, hint string) *tx.Reject {
	if said {
		return nil
	}
	for _, in := range def.Inputs {
		id := x.Source(in)
		st, of := x.Status[id], x.Catalog.ByID(id)
		if of != nil && in != id && of.Options.Get(catalog.OptionGap) == catalog.GapPruned {
			rej := tx.RejectSQL("55000", fmt.Sprintf(
				"%q reads the history of %q, which has lost old versions to its retention", def.Name, of.Name))
			rej.Hint = hint
			return rej
		}
		if st == nil || of.Kind != catalog.Stream || len(st.CompleteFrom) == 0 {
			continue
		}
		rej := tx.RejectSQL("55000", fmt.Sprintf(
			"%q reads the stream %q, which is complete only from offset %d on", def.Name,
			of.Name, st.CompleteFrom[0]))
		rej.Hint = hint
		return rej
	}
	return nil
}

// InputsLive refuses a view over suspended ones. It waits for one that is being filled.
func (x *State) InputsLive(def *catalog.Relation) *tx.Reject {
	for _, in := range def.Inputs {
		if st := x.Status[x.Upcoming(x.Source(in))]; st != nil && st.State == catalog.Suspended {
			rej := tx.Rejectf(tx.CodeSuspended, "an input of the view is suspended")
			rej.Hint = "Resume it first."
			return rej
		}
	}
	return nil
}

// Raise moves the offset from which an input of a view was complete.
func (x *State) Raise(v *catalog.Relation, input int, from uint64) {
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

// Complete moves the offset from which a stream is complete.
func (x *State) Complete(id uint32, from uint64) {
	st := x.Status[id]
	if from > 0 && (len(st.CompleteFrom) == 0 || st.CompleteFrom[0] < from) {
		st.CompleteFrom = []uint64{from}
		x.Touched[id] = true
	}
}

// Unread is the smallest offset of a stream that some backfill has still to read.
func (x *State) Unread(def *catalog.Relation) uint64 {
	least := uint64(math.MaxUint64)
	for _, r := range append(x.Catalog.Derived(def.ID), def) {
		if at, ok := x.Engine.Unread(r.ID); ok {
			least = min(least, uint64(at))
		}
	}
	return least
}
