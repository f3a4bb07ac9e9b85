package replicated

import (
	"bytes"

	"weir/app/units"
	"weir/internal/txt"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/index"
	"weir/stream/state"
)

// CheckIndexes compares every index of a version that has all rows with the rows of its relation.
// It returns how many entries it found right, and calls wrong with the first that is not of each.
//
// Errors: those of a damaged store.
func CheckIndexes(v *ledger.Version, wrong func(u ledger.Unit, key []byte, err error)) (
	entries uint64, err error,
) {
	defer Recover(&err)
	cat, fills, err := CatalogAt(v)
	if err != nil {
		return 0, err
	}
	for _, def := range cat.Indexes(0) {
		if _, filling := fills[def.ID]; filling {
			continue
		}
		n, key, err := checkIndex(v, cat.ByID(def.Of), def)
		entries += n
		if err != nil {
			wrong(units.Index(def.ID), key, err)
		}
	}
	return entries, nil
}

// checkChunk is how many rows are compared at a time.
const checkChunk = 8192

// checkIndex finds the entry of every row in the index, and counts both. It returns the first key
// that is wrong with what is wrong with it.
func checkIndex(v *ledger.Version, of *catalog.Relation, x *catalog.Index) (
	n uint64, key []byte, err error,
) {
	decode, err := index.Decoder(of)
	if err != nil {
		return 0, nil, err
	}
	entries := v.Reader(units.Index(x.ID))
	var rows []state.Change
	compare := func() {
		want := index.Fill(of, x, decode, rows)
		keys := make([][]byte, len(want))
		for i := range want {
			keys[i] = want[i].Key
		}
		entries.ProbeSorted(keys, func(i int, got []byte) {
			if err == nil && !bytes.Equal(got, want[i].Value) {
				key, err = keys[i], txt.Errorf("the index does not match the row of %q", of.Name)
			}
		})
		n += uint64(len(rows))
		rows = rows[:0]
	}
	v.Reader(units.RowsOf(of)).Scan(nil, nil, func(key, value []byte) bool {
		if rows = append(rows, state.Change{Key: key, Value: value}); len(rows) == checkChunk {
			compare()
		}
		return err == nil
	})
	compare()
	if err != nil {
		return n, key, err
	}
	left := n
	entries.Scan(nil, nil, func(k, _ []byte) bool {
		if left == 0 {
			key, err = bytes.Clone(k), txt.Errorf("the index has more entries than %q has rows", of.Name)
			return false
		}
		left--
		return true
	})
	return n, key, err
}
