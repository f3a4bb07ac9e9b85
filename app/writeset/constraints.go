package writeset

import (
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/app/units"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/value"
)

// Unjudged is a constraint to be judged at the end of the transaction, in front of those before it.
type Unjudged struct {
	Before *Unjudged
	Table  uint32 // that has the constraint
	ID     uint32
	Values []value.Datum // of its columns
	Parent bool          // a row of the parent has left
}

// Timings is what SET CONSTRAINTS has said. It never changes.
type Timings struct {
	All  bool // of all others
	Said bool // something of all
	By   map[uint32]bool
}

// Deferred reports whether a constraint is judged at the end of the transaction.
func (t *Timings) Deferred(id uint32, timing catalog.Timing) bool {
	if timing == catalog.Immediate {
		return false
	}
	if t != nil {
		if d, ok := t.By[id]; ok {
			return d
		}
		if t.Said {
			return t.All
		}
	}
	return timing == catalog.InitiallyDelayed
}

// With is t after SET CONSTRAINTS for some constraints, nil: for all.
func (t *Timings) With(ids []uint32, deferred bool) *Timings {
	if ids == nil {
		return &Timings{All: deferred, Said: true}
	}
	next := Timings{By: map[uint32]bool{}}
	if t != nil {
		next.All, next.Said = t.All, t.Said
		maps.Copy(next.By, t.By)
	}
	for _, id := range ids {
		next.By[id] = deferred
	}
	return &next
}

// Judged has the entries of a constraint of a table.
func (s *State) Judged(table *catalog.Relation, constraint uint32) *replicated.Overlay {
	return s.Overlay(units.Judged(table, constraint))
}

// AllJudged are the units of constraints whose entries may have changed, in order.
func (s *State) AllJudged() []ledger.Unit {
	var out []ledger.Unit
	//weir:unordered the units are sorted below
	for u := range s.overlays {
		if u[0] == units.KindJudged {
			out = append(out, u)
		}
	}
	slices.SortFunc(out, func(x, y ledger.Unit) int { return slices.Compare(x[:], y[:]) })
	return out
}

// Row returns the entry of a row of a stored relation, nil if there is none.
func (s *State) Row(relation uint32, key []byte) (entry []byte) {
	if s.written[relation] {
		return s.Rows(relation).Get(key)
	}
	s.reader(s.RowsOf(relation)).ProbeSorted([][]byte{key}, func(_ int, v []byte) {
		entry = slices.Clone(v)
	})
	return entry
}
