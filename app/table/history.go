package table

import (
	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/row"
	"weir/stream/value"
)

// history maintains the history of a table. Each change to a row writes a version, keyed by the
// row's key and the stamp of its transaction, replacing any version with the same key. A change
// that undoes another still leaves a version.
type history struct {
	rel     *replicated.Relation
	by      catalog.Stamp
	overlay *replicated.Overlay
	delta   *batch.Builder
	budget  *batch.Budget
}

// versionWork is the metered work of a version, in addition to reading and writing it.
const versionWork = 6

// KeepHistory makes the writer also maintain its table's history.
func (w *Writer) KeepHistory(rel *replicated.Relation, rows *replicated.Overlay, by catalog.Stamp) {
	w.history = &history{
		budget: w.Wide, rel: rel, by: by, overlay: rows, delta: batch.NewBuilder(rel.Types, 0),
	}
}

// add writes a new version of a row. It rejects a version whose key has just been erased, because
// views still hold the erased version and cannot be sent its retraction.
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
		rej := tx.RejectSQL("55000", "this key of "+txt.Quote(table.Name)+" has just been erased")
		rej.Hint = "Write it in a later transaction."
		return rej
	}
	h.overlay.Set(key, h.rel.Shape.AppendEntryDatums(nil, h.rel.Def.Version, 1, version))
	h.delta.Add(version, 1)
	return nil
}

// decode decodes a stored version.
func (h *history) decode(entry []byte) []value.Datum {
	weight, version, err := h.rel.Shape.DecodeEntry(entry)
	invariant.Check(err == nil && weight == 1, "a row of history %d is broken: %v", h.rel.Def.ID, err)
	return version
}

// keyAt encodes the given columns of a row as a key.
func keyAt(vals []value.Datum, columns []int) []byte {
	parts := make([]value.Datum, len(columns))
	for i, c := range columns {
		parts[i] = vals[c]
	}
	return row.AppendKeyDatums(nil, parts)
}
