package table

import (
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// computed decodes the expressions of generated columns, by column index.
func computed(def *catalog.Relation) (out map[int]expr.Expr) {
	for i, c := range def.Columns {
		if !c.Computed {
			continue
		}
		e, rest, err := expr.DecodeExpr(c.Default)
		invariant.Check(err == nil && len(rest) == 0,
			"the expression of column %d of relation %d does not decode: %v", i, def.ID, err)
		if out == nil {
			out = map[int]expr.Expr{}
		}
		out[i] = e
	}
	return out
}

// compute evaluates the generated columns of a new or updated row.
func (w *Writer) compute(vals []value.Datum) *tx.Reject { return w.computeSince(0, vals) }

// computeAdded evaluates the generated columns of a row that ALTER TABLE rewrites or validates.
// With KeepGenerated these are only the columns that the statement adds.
func (w *Writer) computeAdded(vals []value.Datum) *tx.Reject {
	if !w.KeepGenerated {
		return w.compute(vals)
	}
	return w.computeSince(w.rel.Def.Version, vals)
}

// computeSince evaluates the generated columns that were added in a schema version or later. They
// cannot reference each other, so their order matters only in that the first error is reported.
func (w *Writer) computeSince(version uint32, vals []value.Datum) *tx.Reject {
	if w.computed == nil {
		return nil
	}
	for i := range vals {
		e := w.computed[i]
		if e == nil || w.rel.Def.Columns[i].Since < version {
			continue
		}
		d, fault := expr.EvalRow(e, vals, w.env)
		if fault != nil {
			return tx.RejectSQL(fault.SQLState, fault.Msg)
		}
		vals[i] = d
	}
	return nil
}
