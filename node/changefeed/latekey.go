package changefeed

import (
	"slices"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// lateKey is a PRIMARY KEY that came later than its table, whose rows are kept by their numbers.
//
// In one block rows can take each other's keys, as UPDATE t SET id = id + 1 does. Readers who go by
// the key must not see a row go whose key another one has taken already. So of rows that get
// another key, all old ones come first, and the new ones when everything else of the block has been
// said. Rows that only come have numbers behind all others, but where the table has got other
// storage.
type lateKey struct {
	columns []int
	shape   *row.Shape
}

func lateKeyOf(def *catalog.Relation) (*lateKey, error) {
	if def.RowNumber() < 0 || len(def.ShownKey()) == 0 {
		return nil, nil
	}
	shape, err := row.NewShape(def.Growth())
	return &lateKey{def.ShownKey(), shape}, err
}

// moves reports whether a row has another key now.
func (k *lateKey) moves(old, now []byte) bool {
	a, b := k.of(old), k.of(now)
	return !slices.EqualFunc(a, b, value.Equal)
}

func (k *lateKey) of(entry []byte) []value.Datum {
	_, vals, err := k.shape.DecodeEntry(entry)
	invariant.Check(err == nil, "a stored entry does not decode: %v", err)
	out := make([]value.Datum, len(k.columns))
	for i, c := range k.columns {
		out[i] = vals[c]
	}
	return out
}

// inTurn is what to say now of a row that has changed.
func (g *gather) inTurn(old, now []byte) (from, to []byte) {
	moves := old == nil && g.other || old != nil && now != nil && g.late.moves(old, now)
	switch {
	case g.again && moves:
		return nil, now
	case g.again:
		return nil, nil
	case moves:
		g.moved = true
		return old, nil // old is nil for a row that only comes
	}
	return old, now
}
