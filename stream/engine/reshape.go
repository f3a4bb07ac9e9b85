package engine

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/value"
)

// A successor that reshapes its view (see catalog.Relation.Reshapes) owes rows in the old layout,
// with NULL in the columns that it has dropped or retyped, which no reader uses. Such rows may not
// fit the old key, so Hand does not store them. From the first piece on, the view's stored rows
// therefore differ from what its readers have, and nothing may be computed from them.

// reshaping describes the rows that such a successor owes.
type reshaping struct {
	places []int // the successor's column for each old one, or -1
	// key has the old columns of both keys. It is empty if no reader can rely on a key under both.
	key []int
}

// newReshaping returns nil if next does not reshape old.
func newReshaping(old, next *catalog.Relation) *reshaping {
	if !next.Reshapes(old) {
		return nil
	}
	s := &reshaping{places: next.Places(old, false), key: slices.Clone(old.Key)}
	for _, k := range next.Key {
		s.key = append(s.key, slices.Index(s.places, k))
	}
	if len(old.Key) == 0 || len(next.Key) == 0 ||
		slices.ContainsFunc(s.key, func(c int) bool { return c < 0 || s.places[c] < 0 }) {
		s.key = nil
	}
	s.key = slices.Compact(slices.Sorted(slices.Values(s.key)))
	return s
}

// columns returns the owed columns for rows of the old view or of its successor.
func (s *reshaping) columns(old, of *relation, b *batch.Batch) []*value.Vec {
	cols := make([]*value.Vec, len(s.places))
	for i, at := range s.places {
		switch {
		case at < 0:
			cols[i] = value.NewVecNulls(old.types[i], b.Len)
		case of == old:
			cols[i] = b.Cols[i]
		default:
			cols[i] = b.Cols[at]
		}
	}
	return cols
}

// AwaitsSwap reports whether the backfill of a view cannot continue, because it has yet to read an
// input whose stored rows may be out of date.
func (e *Engine) AwaitsSwap(id uint32) bool {
	v := e.rels[id].view
	return !v.next && v.fill != nil && slices.ContainsFunc(v.prog.Inputs, func(in uint32) bool {
		next, c := e.rels[catalog.SuccessorOf(in)], v.fill.get(in)
		return next != nil && next.view != nil && next.view.heir != nil &&
			next.view.heir.reshapes != nil && e.rels[in].view.retired && !c.done && c.key == nil
	})
}
