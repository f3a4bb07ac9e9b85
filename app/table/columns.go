package table

import (
	"slices"

	"weir/app/tx"
	"weir/stream/row"
	"weir/stream/value"
)

// arenaBytes is the size of the buffers that the keys and entries of InsertColumns share.
const arenaBytes = 32 << 10

// TakesColumns reports whether InsertColumns can insert the rows in cols, which has a vector or nil
// for each column of the table. It can if nothing but their keys remains to be validated, and
// nothing observes their values.
func (w *Writer) TakesColumns(cols []*value.Vec) bool {
	def := w.rel.Def
	if !w.NoDeltas || w.Watch != nil || w.BeforeWrite != nil || w.history != nil ||
		w.computed != nil || len(def.Checks) > 0 || def.RowNumber() >= 0 ||
		w.rel.Shape.Width(def.Version) != len(cols) {
		return false
	}
	for c, v := range cols {
		if v == nil || v.HasNulls() && (def.Columns[c].NotNull || w.isKey(c)) {
			return false
		}
	}
	return row.Longest(cols) <= w.env.Limits.MaxValue()
}

// InsertColumns inserts rows that TakesColumns accepts. Its writes, charges and rejections are
// those of InsertRows for each row, with HintAppend after the first. A rejection names its row.
func (w *Writer) InsertColumns(cols []*value.Vec) *tx.Reject {
	def, encoder := w.rel.Def, row.NewEncoder(cols)
	var arena []byte
	for i := range cols[0].Len() {
		b := append(w.scratch[:0], row.KeyTag)
		for _, k := range def.Key {
			b = row.AppendKeyColumn(b, cols[k], i)
		}
		keyEnd := len(b)
		b = row.AppendEntryHeader(b, def.Version, 1)
		w.scratch = encoder.Append(b, i)
		n := len(w.scratch)
		if n > len(arena) {
			arena = make([]byte, n*min(arenaBytes/n+1, cols[0].Len()-i))
		}
		copy(arena, w.scratch)
		key, entry := slices.Clip(arena[:keyEnd]), slices.Clip(arena[keyEnd:n])
		arena = arena[n:]
		if rej := w.insertEncoded(key, entry, n-len(b)); rej != nil {
			rej.Row = uint32(i + 1)
			return rej
		}
		if i == 0 {
			w.overlay.HintAppend(key)
		}
	}
	return nil
}

// insertEncoded inserts an entry whose row has the given size.
func (w *Writer) insertEncoded(key, entry []byte, size int) *tx.Reject {
	if !w.Wide.Charge(w.rel.RowWork, int64(size)) {
		return BudgetExceeded()
	}
	if rej := checkKey(key); rej != nil {
		return rej
	}
	if w.overlay.Get(key) != nil {
		return w.duplicate(key)
	}
	w.pay(entry)
	w.chargeCopies(entry)
	w.overlay.SetOwned(key, entry)
	w.rows++
	return w.spent()
}
