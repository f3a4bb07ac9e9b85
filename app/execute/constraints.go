package execute

import (
	"maps"
	"slices"

	"weir/app/units"
	"weir/ledger"
	"weir/stream/catalog"
)

// constraintUnits returns the units that hold the entries of a table's constraints. def may be nil.
func constraintUnits(def *catalog.Relation) map[ledger.Unit]bool {
	out := map[ledger.Unit]bool{}
	if def != nil {
		for _, u := range def.Uniques {
			out[units.Constraint(def, u.ID)] = true
		}
		for _, f := range def.References {
			out[units.Constraint(def, f.ID)] = true
		}
	}
	return out
}

// updateConstraintUnits creates and drops constraint units when the definition old is replaced by
// now.
func (b *blockState) updateConstraintUnits(old, now *catalog.Relation) {
	before, after := constraintUnits(old), constraintUnits(now)
	for _, u := range sortedUnits(after) {
		if !before[u] {
			b.ledger.Create(u)
		}
	}
	for _, u := range sortedUnits(before) {
		if !after[u] {
			b.s.Overlay(u).Undo(0)
			b.ledger.Drop(u)
		}
	}
}

func sortedUnits(of map[ledger.Unit]bool) []ledger.Unit {
	return slices.SortedFunc(maps.Keys(of), func(x, y ledger.Unit) int {
		return slices.Compare(x[:], y[:])
	})
}
