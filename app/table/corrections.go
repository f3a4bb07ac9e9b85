package table

import (
	"bytes"
	"cmp"
	"slices"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/row"
	"weir/stream/value"
)

// Retract records rows of a stream as retracted, each at most once. w must write to the stream's
// corrections. The rows are in the stream's row space, followed by the values that RETURNING needs.
func (w *Writer) Retract(
	stream *catalog.Relation, rows [][]value.Datum, by catalog.Stamp, marks []int64, out *Returned,
) *tx.Reject {
	offset := len(stream.Columns) + catalog.HiddenOffset
	slices.SortFunc(rows, func(a, b []value.Datum) int {
		return cmp.Compare(a[offset].I, b[offset].I)
	})
	for _, r := range rows {
		key := row.AppendKeyDatums(nil, r[offset:offset+1])
		if w.overlay.Get(key) != nil { // retracted by another part of the statement
			continue
		}
		w.Wide.Charge(versionWork, 2*engine.DatumBytes*int64(len(w.rel.Types)))
		w.Digest.foundRow(r[:offset+1])
		if rej := cmp.Or(w.put(key, stream.CorrectionOf(r, by, marks), nil), w.spent()); rej != nil {
			return rej
		}
		if rej := out.add(r, w.env); rej != nil {
			return rej
		}
	}
	return nil
}

// Corrected returns the stream whose rows w has retracted, or 0.
func (w *Writer) Corrected() uint32 {
	if w.rel.Def.Kind != catalog.Corrections || w.rows == 0 {
		return 0
	}
	return w.rel.Def.Of
}

// Blank clears the values in the corrections of the erased rows first <= offset < end. The records
// remain, and views receive no delta.
func (w *Writer) Blank(stream *catalog.Relation, first, end uint64) *tx.Reject {
	var keys [][]byte
	w.overlay.Scan(correctionKey(first), correctionKey(end), func(key, entry []byte) bool {
		w.pay(entry)
		keys = append(keys, bytes.Clone(key))
		return w.spent() == nil
	})
	for _, key := range keys {
		if rej := w.spent(); rej != nil {
			return rej
		}
		w.blank(stream, key)
	}
	return w.spent()
}

// Expire is Blank for expired rows, within a quota. It returns the offset up to which it has come.
func (w *Writer) Expire(stream *catalog.Relation, first, end uint64, q *Quota) uint64 {
	var keys [][]byte
	w.overlay.Scan(correctionKey(first), correctionKey(end), func(key, entry []byte) bool {
		vals := w.decode(entry)
		if !q.Left() && keys != nil {
			end = uint64(vals[catalog.HiddenOffset].I)
			return false
		}
		w.spend(q, key, entry, vals)
		keys = append(keys, bytes.Clone(key))
		return true
	})
	for _, key := range keys {
		w.blank(stream, key)
	}
	return end
}

func correctionKey(offset uint64) []byte {
	return row.AppendKeyDatums(nil, []value.Datum{value.NewInt8(int64(offset))})
}

func (w *Writer) blank(stream *catalog.Relation, key []byte) {
	vals := w.decode(w.overlay.Get(key))
	clear(vals[stream.CorrectionColumns():])
	vals[catalog.CorrectedErased] = value.NewBool(true)
	w.rows++
	w.overlay.Set(key, w.rel.Shape.AppendEntryDatums(nil, w.rel.Def.Version, 1, vals))
}
