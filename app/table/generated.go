package table

import (
	"math"
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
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

// ComputeGenerated evaluates the generated columns of new rows for a stream.
func ComputeGenerated(rel *replicated.Relation, rows [][]value.Datum, env fn.Env) *tx.Reject {
	env.Limits = rel.Def.Limits()
	w := &Writer{rel: rel, env: env, computed: computed(rel.Def)}
	for _, vals := range rows {
		if rej := w.compute(vals); rej != nil {
			return rej
		}
	}
	return nil
}

// compute evaluates the generated columns of a new row.
func (w *Writer) compute(vals []value.Datum) *tx.Reject { return w.computeSince(0, vals) }

// recompute evaluates the generated columns of an updated row. As in PostgreSQL 15, one keeps its
// value, which a replaced function may not reproduce, unless it reads a column that is named or has
// changed. MERGE and ON CONFLICT compute them all.
func (w *Writer) recompute(vals, old []value.Datum) *tx.Reject {
	if old == nil || w.computed == nil || w.merging ||
		w.Rules.Has(legacy.GeneratedColumnsRecomputed) {
		return w.compute(vals)
	}
	updated := make([]bool, len(vals))
	for c := range vals {
		updated[c] = !sameValue(vals[c], old[c])
	}
	for _, c := range w.Named {
		updated[c] = true
	}
	for i := range vals {
		e := w.computed[i]
		if e == nil {
			continue
		}
		if slices.ContainsFunc(w.inputsOf(i), func(c int) bool { return updated[c] }) {
			var fault *value.Error
			if vals[i], fault = expr.EvalRow(e, vals, w.env); fault != nil {
				return tx.RejectError(fault)
			}
		} else {
			vals[i] = old[i]
		}
	}
	return nil
}

// inputsOf returns the columns that generated column i reads. They are cached, because a row is not
// charged for an expression that it does not evaluate.
func (w *Writer) inputsOf(i int) []int {
	inputs, ok := w.inputs[i]
	if !ok {
		if w.inputs == nil {
			w.inputs = map[int][]int{}
		}
		inputs = expr.Columns(w.computed[i])
		w.inputs[i] = inputs
	}
	return inputs
}

// sameValue reports whether two values of a column have the same representation.
func sameValue(a, b value.Datum) bool {
	return a.Kind == b.Kind && a.I == b.I && a.S == b.S && a.D == b.D && a.V == b.V &&
		math.Float64bits(a.F) == math.Float64bits(b.F)
}

// computeAdded evaluates the generated columns that ALTER TABLE adds to a row.
func (w *Writer) computeAdded(vals []value.Datum) *tx.Reject {
	if w.Rules.Has(legacy.GeneratedColumnsRecomputed) {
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
			return tx.RejectError(fault)
		}
		vals[i] = d
	}
	return nil
}
