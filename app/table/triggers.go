package table

import (
	"bytes"
	"slices"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/row"
	"weir/stream/value"
)

// Triggers fires the row triggers of a table. old is nil for an insertion, and next for a deletion.
type Triggers interface {
	// Before returns the row to write, or the one to delete. It returns nil to skip the row.
	Before(e catalog.Event, old, next []value.Datum) ([]value.Datum, *tx.Reject)
	// After is called when the row has been changed.
	After(e catalog.Event, old, next []value.Datum) *tx.Reject
}

func (w *Writer) before(e catalog.Event, old, next []value.Datum) ([]value.Datum, *tx.Reject) {
	switch {
	case w.Triggers != nil:
		return w.Triggers.Before(e, old, next)
	case next == nil:
		return old, nil
	}
	return next, nil
}

func (w *Writer) after(e catalog.Event, old, next []value.Datum) *tx.Reject {
	if w.Triggers == nil {
		return nil
	}
	return w.Triggers.After(e, old, next)
}

// checkUnchanged rejects the change of a row that a routine has changed since the statement found
// it. One of the two changes would be lost.
func (w *Writer) checkUnchanged(r Row, verb string) *tx.Reject {
	if entry := w.overlay.Get(r.key); entry != nil &&
		bytes.Equal(row.AppendRowDatums(nil, w.take(entry)), row.AppendRowDatums(nil, r.vals)) {
		return nil
	}
	rej := tx.RejectSQL("27000", "tuple to be "+verb+
		" was already modified by an operation triggered by the current command")
	rej.Hint = "Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to " +
		"other rows."
	return rej
}

// beforeChange fires the BEFORE triggers of an existing row under RowByRow.
func (w *Writer) beforeChange(
	e catalog.Event, r Row, next []value.Datum,
) ([]value.Datum, *tx.Reject) {
	verb := "updated"
	if e == catalog.OnDelete {
		verb = "deleted"
	}
	rej := w.checkUnchanged(r, verb)
	if rej == nil {
		next, rej = w.before(e, r.vals, next)
	}
	if rej == nil && next != nil {
		rej = w.checkUnchanged(r, verb)
	}
	return next, rej
}

// updateRow updates one row under RowByRow, and returns the new row, or nil if a trigger skips it.
func (w *Writer) updateRow(r Row, next []value.Datum) ([]value.Datum, *tx.Reject) {
	next, rej := w.beforeChange(catalog.OnUpdate, r, next)
	if rej != nil || next == nil {
		return nil, rej
	}
	if rej := w.replace(r.key, next); rej != nil {
		return nil, rej
	}
	return next, w.spent()
}

// updateEach is UpdateRows under RowByRow.
func (w *Writer) updateEach(old []Row, set []expr.Expr, out *Returned) (rej *tx.Reject) {
	for _, r := range old {
		var next []value.Datum
		if width := len(r.vals); set == nil {
			next, r.found = r.found[:width:width], r.found[width:]
		} else if next, rej = EvalAll(set, r.vals, w.env); rej != nil {
			return rej
		}
		if next, rej = w.updateRow(r, next); rej == nil && next != nil {
			rej = out.add(slices.Concat(next, r.found), w.env)
		}
		if rej != nil {
			return rej
		}
	}
	return nil
}
