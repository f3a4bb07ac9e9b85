package table

import (
	"strings"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// All returns all rows of the table.
func (w *Writer) All() ([][]value.Datum, *tx.Reject) {
	rows, rej := w.Matching(nil, nil)
	out := make([][]value.Datum, len(rows))
	for i, r := range rows {
		out[i] = r.vals
	}
	return out, rej
}

// Rewrite fills the empty table by applying set to the rows that it had under its previous
// definition. No column that a view reads changes, so there is no delta. Unless versions is set,
// the history gets none either.
func (w *Writer) Rewrite(old [][]value.Datum, set []expr.Expr, versions bool) *tx.Reject {
	if w.NoDeltas = true; !versions {
		w.history = nil
	}
	for _, r := range old {
		vals, rej := EvalAll(set, r, w.env)
		if rej != nil {
			return rej
		}
		if c := w.rel.Def.RowNumber(); c >= 0 && vals[c].IsNull() {
			w.number(vals)
		}
		if rej := w.ValidateExisting(vals); rej != nil {
			return rej
		}
		key, rej := w.key(vals)
		if rej != nil {
			return rej
		}
		if w.overlay.Get(key) != nil {
			return w.duplicate(key)
		}
		w.put(key, vals, r)
		if rej := w.spent(); rej != nil {
			return rej
		}
	}
	return nil
}

// ClearDropped stores NULL in the dropped columns of all rows of a table or a history. No view
// reads those, so there is no delta, and no new version.
func (w *Writer) ClearDropped() *tx.Reject {
	for _, key := range w.overlay.Keys(nil) {
		entry := w.overlay.Get(key)
		vals, found := w.decode(entry), false
		for i := range vals {
			if w.rel.Def.Columns[i].Dropped() && !vals[i].IsNull() {
				vals[i], found = value.Datum{}, true
			}
		}
		if found {
			entry = w.rel.Shape.AppendEntryDatums(nil, w.rel.Def.Version, 1, vals)
			w.chargeCopies(entry)
			w.set(key, entry)
		}
		w.pay(entry)
		if rej := w.spent(); rej != nil {
			return rej
		}
	}
	return nil
}

// ValidateAll checks all existing rows against the table's new definition.
func (w *Writer) ValidateAll() *tx.Reject {
	rows, rej := w.All()
	for _, vals := range rows {
		if rej := w.ValidateExisting(vals); rej != nil {
			return rej
		}
	}
	return rej
}

// ValidateExisting checks one existing row against the table's new definition.
func (w *Writer) ValidateExisting(vals []value.Datum) *tx.Reject {
	if rej := w.computeAdded(vals); rej != nil {
		return w.existingRowError(w.conceal(rej), vals)
	}
	if rej := w.check(catalog.ForInsert, vals, true); rej != nil {
		return w.existingRowError(rej, vals)
	}
	return nil
}

// existingRowError rewords an error from validate as PostgreSQL does for an existing row.
func (w *Writer) existingRowError(rej *tx.Reject, vals []value.Datum) *tx.Reject {
	out, def := *rej, w.rel.Def
	out.Detail = ""
	switch state := rej.SQLState; {
	case rej.Object.Table == "" && strings.Contains(rej.Message, "domain "): // see Check.OfDomain
	case state == "23502":
		c := 0
		for i, col := range def.Columns {
			if vals[i].IsNull() && (col.NotNull || w.isKey(i)) {
				c = i
				break
			}
		}
		out.Message = "column " + txt.Quote(def.Columns[c].Name) + " of relation " +
			txt.Quote(def.Name) + " contains null values"
	case state == "23514":
		for _, k := range def.Checks {
			if strings.HasSuffix(rej.Message, " "+txt.Quote(k.Name)) {
				out.Message = "check constraint " + txt.Quote(k.Name) + " of relation " +
					txt.Quote(def.Name) + " is violated by some row"
			}
		}
	default:
		return rej
	}
	return &out
}

// Clear deletes all rows individually, so that views and the history see each deletion. If there
// are more than limit, it does nothing and few is false.
func (w *Writer) Clear(limit int) (few bool, rej *tx.Reject) {
	n := 0
	w.overlay.Scan(nil, nil, func([]byte, []byte) bool {
		n++
		return n <= limit
	})
	if n > limit {
		return false, nil
	}
	rows, rej := w.scan(nil, limit)
	if rej != nil {
		return false, rej
	}
	return true, w.DeleteRows(rows, nil)
}
