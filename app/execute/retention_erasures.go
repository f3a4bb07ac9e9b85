package execute

import (
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/stream/catalog"
)

// Erase makes the rows of an erasure unreadable. A view whose backfill had yet to read them is
// marked as complete only from the end of the erased range.
func (k *logRetention) Erase(def *catalog.Relation, e replicated.Erased) {
	s := k.State.Segments[def.ID]
	i, _ := slices.BinarySearchFunc(s.Erased, e.First, func(o replicated.Erased, first uint64) int {
		if o.First < first {
			return -1
		}
		return 1
	})
	s.Erased = slices.Insert(slices.Clone(s.Erased), i, e)
	k.Leaves.Set(units.ErasureKey(def.ID, e.First), e.Encode())
	*k.Changed = true
	k.State.RaiseCompleteFrom(def.ID, e.Last)
	of := append(k.State.Catalog.Derived(def.ID), def)
	for _, v := range k.State.InOrder() {
		if !k.State.Engine.Filling(v.ID) {
			continue
		}
		for i, in := range v.Inputs {
			reads := slices.ContainsFunc(of, func(r *catalog.Relation) bool { return r.ID == in })
			if at, ok := k.State.Engine.UnreadBy(v.ID, in); reads && ok && uint64(at) < e.Last {
				k.State.RaiseInputCompleteFrom(v, i, e.Last)
			} else if r := k.State.Catalog.ByID(in); !reads && r.Kind != catalog.Table {
				k.State.RaiseInputCompleteFrom(v, i,
					slices.Max(append(k.State.Status[k.State.InputOf(v, in)].CompleteFrom, 0)))
			}
		}
	}
}

// Overdue reports whether an erasure requires a checkpoint now.
func (k *logRetention) Overdue() bool {
	//weir:unordered a disjunction does not depend on order
	for _, s := range k.State.Segments {
		if slices.ContainsFunc(s.Erased, func(e replicated.Erased) bool { return e.Due(k.Now) }) {
			return true
		}
	}
	return false
}

// AdvanceErasures moves every pending erasure to its next state. It is called at each checkpoint.
func (k *logRetention) AdvanceErasures() {
	for _, id := range slices.Sorted(maps.Keys(k.State.Segments)) {
		s := k.State.Segments[id]
		if !slices.ContainsFunc(s.Erased, replicated.Erased.Pending) {
			continue
		}
		s.Erased = slices.Clone(s.Erased)
		var leaves []uint64
		for i := range s.Erased {
			e := &s.Erased[i]
			switch e.State {
			case replicated.EraseRequested:
				e.State = replicated.EraseCheckpointed
			case replicated.EraseCheckpointed:
				e.State, e.Done = replicated.EraseDone, k.Height
				for at := e.First; at < e.End; at++ {
					leaves = append(leaves, at)
				}
			default:
				continue
			}
			k.Leaves.Set(units.ErasureKey(id, e.First), e.Encode())
		}
		if len(leaves) > 0 {
			err := k.Ledger.EraseAll(units.Log(id), leaves)
			invariant.Check(err == nil, "leaves of stream %d cannot be erased: %v", id, err)
		}
	}
}

// dropErased deletes the records of erasures whose leaves have all expired.
func (k *logRetention) dropErased(id uint32, from uint64) {
	s := k.State.Segments[id]
	n := 0
	for n < len(s.Erased) && s.Erased[n].End <= from {
		k.Leaves.Set(units.ErasureKey(id, s.Erased[n].First), nil)
		n++
	}
	s.Erased = s.Erased[n:]
}
