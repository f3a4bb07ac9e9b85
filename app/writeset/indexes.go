package writeset

import (
	"weir/app/replicated"
	"weir/app/units"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
)

// indexes are what queries read beside the rows: each has what was written so far. Those that the
// body has made are not filled yet.
type indexes struct{ s *State }

var _ interface {
	engine.Indexes
	engine.Keys
} = indexes{}

// Indexes implements engine.Indexes.
func (x indexes) Indexes(relation uint32) []*catalog.Index { return x.s.Indexes(relation) }

// Index implements engine.Indexes.
func (x indexes) Index(id uint32) state.Reader {
	return x.s.seen(units.Index(id))
}

// Key implements engine.Keys.
func (x indexes) Key(relation uint32) []int { return x.s.Catalog().ByID(relation).Key }

// Indexes are those of a relation that have every row of it.
func (s *State) Indexes(relation uint32) []*catalog.Index {
	var out []*catalog.Index
	for _, k := range s.X.Indexes[relation] {
		if !k.Filling && (s.catalog == nil || s.catalog.IndexByID(k.Def.ID) != nil) {
			out = append(out, k.Def)
		}
	}
	return out
}

// FillingIndexes is how many indexes of a relation are still being filled. They follow its rows
// only at the end of the block.
func (s *State) FillingIndexes(relation uint32) (n int) {
	for _, k := range s.X.Indexes[relation] {
		if k.Filling {
			n++
		}
	}
	return n
}

// Entries has the entries of an index of a table, which follow its rows at once.
func (s *State) Entries(index uint32) *replicated.Overlay { return s.Overlay(units.Index(index)) }
