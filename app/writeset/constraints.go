package writeset

import (
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/value"
)

// DeferredCheck is a constraint check that is due at the end of the transaction. The checks form an
// immutable linked list, newest first.
type DeferredCheck struct {
	Prev   *DeferredCheck
	Table  uint32 // owns the constraint
	ID     uint32
	Values []value.Datum // of its columns
	Parent bool          // caused by the removal of a parent row
	// Fire is set instead of Values for a constraint trigger.
	Fire func() *tx.Reject
}

// Timings holds the effect of SET CONSTRAINTS. It is immutable.
type Timings struct {
	All    bool // whether constraints not in By are deferred
	HasAll bool // SET CONSTRAINTS ALL was used, so All is valid
	By     map[uint32]bool
}

// Deferred reports whether a constraint is checked at the end of the transaction.
func (t *Timings) Deferred(id uint32, timing catalog.Timing) bool {
	if timing == catalog.Immediate {
		return false
	}
	if t != nil {
		if d, ok := t.By[id]; ok {
			return d
		}
		if t.HasAll {
			return t.All
		}
	}
	return timing == catalog.InitiallyDeferred
}

// With returns the timings after SET CONSTRAINTS for the given constraints, or for all if ids is
// nil.
func (t *Timings) With(ids []uint32, deferred bool) *Timings {
	if ids == nil {
		return &Timings{All: deferred, HasAll: true}
	}
	next := Timings{By: map[uint32]bool{}}
	if t != nil {
		next.All, next.HasAll = t.All, t.HasAll
		maps.Copy(next.By, t.By)
	}
	for _, id := range ids {
		next.By[id] = deferred
	}
	return &next
}

// ConstraintEntries returns the overlay with the entries of a table's constraint.
func (s *State) ConstraintEntries(table *catalog.Relation, constraint uint32) *replicated.Overlay {
	return s.Overlay(units.Constraint(table, constraint))
}

// ConstraintUnits returns the units of the constraints whose entries may have changed, in order.
func (s *State) ConstraintUnits() []ledger.Unit {
	var out []ledger.Unit
	//weir:unordered the units are sorted below
	for u := range s.overlays {
		if u[0] == units.KindConstraint {
			out = append(out, u)
		}
	}
	slices.SortFunc(out, func(x, y ledger.Unit) int { return slices.Compare(x[:], y[:]) })
	return out
}

// Row returns the stored entry for a row of a relation, or nil.
func (s *State) Row(relation uint32, key []byte) (entry []byte) {
	if s.written[relation] {
		return s.Rows(relation).Get(key)
	}
	s.meteredReader(s.RowsOf(relation)).ProbeSorted([][]byte{key}, func(_ int, v []byte) {
		entry = slices.Clone(v)
	})
	return entry
}
