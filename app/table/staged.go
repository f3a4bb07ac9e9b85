package table

import (
	"cmp"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/value"
)

// The methods in this file write the staged copy of a table, whose rows are derived from those of
// the table in several transactions. The Writer must have NoDeltas set.

// Decode returns the values of a stored row.
func (w *Writer) Decode(entry []byte) []value.Datum { return w.decode(entry) }

// Key returns the storage key of a row whose generated columns have been computed.
func (w *Writer) Key(vals []value.Datum) ([]byte, *tx.Reject) { return w.key(vals) }

// Encode computes the generated columns of a row, validates it and returns it as it would be
// stored. With existing, it treats the row as ALTER TABLE does. Otherwise old is the row before an
// update, or nil.
func (w *Writer) Encode(vals, old []value.Datum, existing bool) ([]byte, *tx.Reject) {
	validate := func(vals []value.Datum) *tx.Reject {
		return w.validateFor(catalog.ForInsert, vals, old)
	}
	if existing {
		validate = w.ValidateExisting
	}
	if rej := validate(vals); rej != nil {
		return nil, rej
	}
	w.scratch = w.rel.Shape.AppendEntryDatums(w.scratch[:0], w.rel.Def.Version, 1, vals)
	return append([]byte(nil), w.scratch...), nil
}

// Store adds a valid row, and retains entry. vals is needed only if Watch is set.
func (w *Writer) Store(key, entry []byte, vals []value.Datum) *tx.Reject {
	if w.overlay.Get(key) != nil {
		return w.duplicate(key)
	}
	w.pay(entry)
	w.set(key, entry)
	if w.Watch != nil {
		if rej := w.Watch.Added(key, entry, vals, nil); rej != nil {
			return rej
		}
	}
	return w.spent()
}

// Discard removes the row with a key, which must exist, and returns its values.
func (w *Writer) Discard(key []byte) []value.Datum {
	vals := w.take(w.overlay.Get(key))
	w.pay(nil)
	w.Wide.Charge(w.rel.RowWork, 0)
	w.set(key, nil)
	if w.Watch != nil {
		w.Watch.Removed(key, vals, nil)
	}
	return vals
}

// Replace stores entries that have been validated under their keys, and deletes the rows whose
// entry is nil. Unlike the methods above, it writes the table itself.
func (w *Writer) Replace(keys, entries [][]byte) *tx.Reject {
	old, next := make([][]value.Datum, len(keys)), make([][]value.Datum, len(keys))
	for i, key := range keys { // all old rows go first, since they may hold unique keys of new ones
		if entries[i] != nil {
			next[i] = w.take(entries[i])
		}
		if entry := w.overlay.Get(key); entry != nil {
			old[i] = w.take(entry)
			w.remove(key, old[i], next[i])
		}
		if rej := w.spent(); rej != nil {
			return rej
		}
	}
	for i, vals := range next {
		if vals == nil {
			continue
		}
		if rej := cmp.Or(w.put(keys[i], vals, old[i]), w.spent()); rej != nil {
			return rej
		}
	}
	return nil
}
