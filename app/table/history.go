package table

import (
	"strconv"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/row"
	"weir/stream/value"
)

// history keeps the history of a table beside its rows: each change of a row is a version under
// the row's key and the stamp of its transaction, and replaces one with the same key. A change that
// undoes another one still leaves a version.
type history struct {
	rel     *replicated.Relation
	by      catalog.Stamp
	overlay *replicated.Overlay
	delta   *batch.Builder
	budget  *batch.Budget
}

// versionWork is what a metered budget pays for a version beside reading and writing it.
const versionWork = 6

// KeepHistory makes the writer keep the history of its table too.
func (w *Writer) KeepHistory(rel *replicated.Relation, rows *replicated.Overlay, by catalog.Stamp) {
	w.history = &history{
		budget: w.Wide, rel: rel, by: by, overlay: rows, delta: batch.NewBuilder(rel.Types, 0),
	}
}

// add writes what a row of the table has become. It refuses a version that was erased under the
// same key: views still have that one, and could not be told to replace it.
func (h *history) add(table *catalog.Relation, vals []value.Datum, deleted bool) *tx.Reject {
	if h == nil {
		return nil
	}
	h.budget.Charge(versionWork, 2*engine.DatumBytes*int64(len(vals)))
	version := table.StampedVersion(vals, h.by, deleted)
	key := keyAt(version, h.rel.Def.Key)
	if old := h.overlay.Get(key); old != nil {
		h.delta.Add(h.decode(old), -1)
	} else if h.overlay.Wrote(key) && !deleted {
		rej := tx.RejectSQL("55000", "this key of "+strconv.Quote(table.Name)+" has just been erased")
		rej.Hint = "Write it in a later transaction."
		return rej
	}
	h.overlay.Set(key, h.rel.Shape.AppendEntryDatums(nil, h.rel.Def.Version, 1, version))
	h.delta.Add(version, 1)
	return nil
}

// decode reads a stored version.
func (h *history) decode(entry []byte) []value.Datum {
	weight, version, err := h.rel.Shape.DecodeEntry(entry)
	invariant.Check(err == nil && weight == 1, "a row of history %d is broken: %v", h.rel.Def.ID, err)
	return version
}

// keyAt encodes some columns of a row as a key.
func keyAt(vals []value.Datum, columns []int) []byte {
	parts := make([]value.Datum, len(columns))
	for i, c := range columns {
		parts[i] = vals[c]
	}
	return row.AppendKeyDatums(nil, parts)
}
