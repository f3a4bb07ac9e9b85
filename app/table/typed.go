package table

import (
	"weir/app/tx"
	"weir/internal/stages"
	"weir/ledger/tree"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// LookAhead announces the n rows of a typed change, so that their keys are searched in parallel.
func (w *Writer) LookAhead(task *stages.Task, cols []*value.Vec, n int) {
	if w.rel.Def.RowNumber() >= 0 {
		return // the keys are not known yet
	}
	var keyCols []*value.Vec
	for _, c := range w.rel.Def.Key {
		if keyCols = append(keyCols, cols[c]); cols[c].Type.Kind >= value.JSONB {
			return // encoding documents and arrays has not been paid for
		}
	}
	lookups, encoder := make([]tree.Lookup, n), row.NewEncoder(keyCols)
	keys := make([]byte, 0, 16*n)
	for i := range lookups {
		start := len(keys)
		keys = encoder.AppendKey(append(keys, row.KeyTag), i)
		lookups[i].Key = keys[start:]
	}
	w.overlay.LookAhead(task, lookups)
}

// Apply applies one row of a typed change. An upsert fires triggers as INSERT ... ON CONFLICT DO
// UPDATE does.
func (w *Writer) Apply(op row.Op, vals []value.Datum) (rej *tx.Reject) {
	switch {
	case op == row.OpDelete:
		return w.Delete(vals)
	case !w.RowByRow:
		return w.Insert(vals, op == row.OpUpsert)
	}
	if vals, rej = w.before(catalog.OnInsert, nil, vals); rej != nil || vals == nil {
		return rej
	}
	var old Row
	if op == row.OpUpsert {
		if rej = w.conceal(w.compute(vals)); rej == nil { // the key may be generated
			old, rej = w.rowWithKey(vals)
		}
	}
	if rej != nil {
		return rej
	}
	if old.vals == nil {
		return w.Insert(vals, false)
	}
	if rej := w.Policies.checkConflict(old.vals); rej != nil {
		return rej
	}
	if c := w.rel.Def.RowNumber(); c >= 0 {
		vals[c] = old.vals[c]
	}
	_, rej = w.updateRow(old, vals)
	return rej
}

// rowWithKey returns the row that has the primary key of vals. Its values are nil if there is none.
func (w *Writer) rowWithKey(vals []value.Datum) (r Row, rej *tx.Reject) {
	if w.rel.Def.RowNumber() >= 0 {
		r.key, rej = w.findByPrimaryKey(vals)
	} else {
		r.key, rej = w.key(vals)
	}
	if rej == nil && r.key != nil {
		if entry := w.overlay.Get(r.key); entry != nil {
			r.vals = w.take(entry)
		}
	}
	return r, rej
}
