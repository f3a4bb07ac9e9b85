package changefeed

import (
	"slices"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// addedKey is a PRIMARY KEY that was added to an existing table, whose rows are still stored by row
// number, or one that a block adds or drops.
//
// Rows can take over each other's keys within one block, as in UPDATE t SET id = id + 1. A
// subscriber that applies changes by key must not see the deletion of a key after another row has
// taken it. The changes of a block are therefore read in two passes: the first returns the old
// versions of rows whose key changed, along with all other changes, and the second returns their
// new versions. Inserted rows need no second pass because their row numbers are the highest, unless
// the table has new storage.
type addedKey struct {
	columns []int
	shape   *row.Shape
}

// addedKeyOf returns the key for the changes from one definition to another. It returns nil if
// subscribers know no key, or if the rows are stored under it before and after.
func addedKeyOf(was, def *catalog.Relation) (*addedKey, error) {
	key := def.ShownKey()
	rekeyed := def.Kind == catalog.Table && !slices.Equal(was.Key, def.Key)
	if rekeyed && len(key) == 0 {
		key = was.ShownKey()
	}
	if def.RowNumber() < 0 && !rekeyed || len(key) == 0 {
		return nil, nil
	}
	shape, err := row.NewShape(def.Growth())
	return &addedKey{key, shape}, err
}

// moves reports whether the key of a row has changed.
func (k *addedKey) moves(old, now []byte) bool {
	a, b := k.of(old), k.of(now)
	return !slices.EqualFunc(a, b, value.Equal)
}

func (k *addedKey) of(entry []byte) []value.Datum {
	_, vals, err := k.shape.DecodeEntry(entry)
	invariant.Check(err == nil, "a stored entry does not decode: %v", err)
	out := make([]value.Datum, len(k.columns))
	for i, c := range k.columns {
		out[i] = vals[c]
	}
	return out
}

// forPass returns the part of a row's change that belongs to the current pass.
func (g *collector) forPass(old, now []byte) (from, to []byte) {
	moves := old == nil && g.newStorage || old != nil && now != nil && g.late.moves(old, now)
	switch {
	case g.secondPass && moves:
		return nil, now
	case g.secondPass:
		return nil, nil
	case moves:
		g.moved = true
		return old, nil // old is nil for an inserted row
	}
	return old, now
}
