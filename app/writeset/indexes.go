package writeset

import (
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/units"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/state"
)

// indexes gives queries access to indexes, including the writes so far. Indexes that the
// transaction has created are excluded, because they are not backfilled yet.
type indexes struct{ s *State }

var _ interface {
	engine.Indexes
	engine.Keys
	engine.Constraints
	engine.PathRules
} = indexes{}

// Indexes implements engine.Indexes.
func (x indexes) Indexes(relation uint32) []*catalog.Index {
	if x.s.Substitutes[relation] != nil {
		return nil
	}
	return x.s.Indexes(relation)
}

// Index implements engine.Indexes.
func (x indexes) Index(id uint32) state.Reader {
	return rows{x.s, true}.seen(units.Index(id))
}

// Key implements engine.Keys.
func (x indexes) Key(relation uint32) []int { return x.s.Catalog().ByID(relation).Key }

// Satisfied implements engine.Constraints. A light node cannot tell.
func (x indexes) Satisfied(table uint32) bool {
	_, light := x.s.Base.(Remote)
	return !light && x.s.DeferredChecks == nil &&
		x.s.System(units.KindMeta).Get(units.ValidationKey(table)) == nil
}

// ExtendedPaths implements engine.PathRules.
func (x indexes) ExtendedPaths() bool { return x.s.X.Rules.Supports(feature.AccessPaths) }

// KeyRanges returns ascending ranges of a table's key that hold all rows of it that a plan needs.
func (s *State) KeyRanges(p plan.Node, relation uint32) (out []table.KeyRange) {
	if s.X.Rules.Supports(feature.AccessPlanner) {
		p = engine.FoldStable(p, s.Env())
	}
	for _, r := range engine.KeyRanges(p, relation, indexes{s}, s.Budget) {
		out = append(out, table.KeyRange{Lo: r.Lo, Hi: r.Hi})
	}
	return out
}

// Indexes returns the fully backfilled indexes of a relation.
func (s *State) Indexes(relation uint32) []*catalog.Index {
	return s.indexesWhere(relation, func(k *replicated.Index) bool { return !k.Filling })
}

// PartlyFilledIndexes returns the indexes of a relation whose backfill has begun and not finished.
func (s *State) PartlyFilledIndexes(relation uint32) []*catalog.Index {
	return s.indexesWhere(relation, func(k *replicated.Index) bool { return len(k.Limit()) > 0 })
}

func (s *State) indexesWhere(relation uint32, keep func(*replicated.Index) bool) []*catalog.Index {
	var out []*catalog.Index
	for _, k := range s.X.Indexes[relation] {
		if keep(k) && (s.catalog == nil || s.catalog.IndexByID(k.Def.ID) != nil) {
			out = append(out, k.Def)
		}
	}
	return out
}

// FillingIndexes returns the number of a relation's indexes that are still being backfilled. Those
// are updated only at the end of the block.
func (s *State) FillingIndexes(relation uint32) (n int) {
	for _, k := range s.X.Indexes[relation] {
		if k.Filling {
			n++
		}
	}
	return n
}

// Entries returns the overlay with the entries of a table's index, which is updated together with
// its rows.
func (s *State) Entries(index uint32) *replicated.Overlay { return s.Overlay(units.Index(index)) }
