package table

import (
	"weir/app/agreed"
	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/row"
	"weir/stream/value"
)

// history keeps the history of a table beside its rows: each change of a row is a version
// under the row's key and block time, and replaces one of the same time. What it writes follows
// from the order of changes and their block times alone, not from how they were cut into blocks:
// a change that undoes another one of its block time still leaves a version.
type history struct {
	rel     *agreed.Relation
	now     int64
	overlay *agreed.Overlay
	delta   *batch.Builder
	budget  *batch.Budget
}

// versionWork is what a metered budget pays for a version beside reading and writing it.
const versionWork = 6

// KeepHistory makes the writer keep the history of its table too.
func (w *Writer) KeepHistory(rel *agreed.Relation, rows *agreed.Overlay) {
	w.history = &history{
		budget: w.Wide, rel: rel, now: w.env.Now, overlay: rows, delta: batch.NewBuilder(rel.Types, 0),
	}
}

// add writes what a row of the table has become.
func (h *history) add(table *catalog.Relation, vals []value.Datum, deleted bool) {
	if h == nil {
		return
	}
	h.budget.Charge(versionWork, 2*engine.DatumBytes*int64(len(vals)))
	version := table.VersionOf(vals, h.now, deleted)
	parts := make([]value.Datum, len(h.rel.Def.Key))
	for i, k := range h.rel.Def.Key {
		parts[i] = version[k]
	}
	key := row.AppendKeyDatums(nil, parts)
	if old := h.overlay.Get(key); old != nil {
		weight, was, err := h.rel.Shape.DecodeEntry(old)
		invariant.Check(err == nil && weight == 1, "a row of history %d is broken: %v",
			h.rel.Def.ID, err)
		h.delta.Add(was, -1)
	}
	h.overlay.Set(key, h.rel.Shape.AppendEntryDatums(nil, h.rel.Def.Version, 1, version))
	h.delta.Add(version, 1)
}
