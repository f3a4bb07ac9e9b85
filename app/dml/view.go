package dml

import (
	"slices"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// viewChecker enforces the check options of a write through views. It implements table.ViewChecker.
type viewChecker struct {
	r        *run
	def      *catalog.Relation
	filters  []sql.ViewFilter
	enforced []sql.ViewFilter
	rowWork  int64
	// confined is set if the current user can update the table only through the views. ON CONFLICT
	// must then not reach a row that they hide, as it would in PostgreSQL.
	confined bool
	// pending holds the new rows if a condition has subqueries, so that one query tests them all.
	pending [][]value.Datum
	batches bool
}

// filterNodes is the number of expression nodes that are evaluated for one unit of work.
const filterNodes = 8

// throughViews makes a change observe the views that it is written through. via may be nil, and so
// may the result.
func (r *run) throughViews(c *Change, def *catalog.Relation, via *sql.Through) (
	*viewChecker, *tx.Reject,
) {
	if via == nil {
		return nil, nil
	}
	if r.s.Digest.CoversFoundRows() && !r.s.Reads(def) {
		c.w.Readable = r.s.ReadableThrough(via)
	}
	if len(via.Filters) == 0 {
		return nil, nil
	}
	v := &viewChecker{r: r, def: def, filters: via.Filters, confined: !r.s.UpdatesDirectly(def)}
	for _, f := range via.Filters {
		if f.Enforced {
			v.enforced, v.batches = append(v.enforced, f), v.batches || f.Asked != nil
		}
		if f.Cond != nil {
			expr.Walk(f.Cond, func(expr.Expr) bool { v.rowWork++; return true })
		}
	}
	v.rowWork, c.w.Views = 1+v.rowWork/filterNodes, v
	return v, r.s.OwnersMayRead(def.ID, via) // the conditions reveal the rows to them
}

// CheckNew implements table.ViewChecker.
func (v *viewChecker) CheckNew(vals []value.Datum) *tx.Reject {
	if !v.batches {
		return v.checkOptions([][]value.Datum{vals})
	}
	if !v.r.s.Budget.Charge(1, engine.DatumBytes*int64(len(vals))) {
		return table.BudgetExceeded()
	}
	v.pending = append(v.pending, slices.Clone(vals))
	return nil
}

// finish checks the pending rows, unless the writes have failed with rej. v may be nil.
func (v *viewChecker) finish(rej *tx.Reject) *tx.Reject {
	if rej != nil || v == nil || v.pending == nil {
		return rej
	}
	return v.checkOptions(v.pending)
}

func (v *viewChecker) checkOptions(rows [][]value.Datum) *tx.Reject {
	for _, f := range v.enforced {
		hidden, rej := v.firstHidden(f, rows)
		if hidden != nil {
			rej = replicated.CheckOptionViolation(v.def, f.View, hidden)
		}
		if rej != nil {
			return v.r.s.Conceal(v.def, rej)
		}
	}
	return nil
}

// CheckConflict implements table.ViewChecker.
func (v *viewChecker) CheckConflict(old []value.Datum) *tx.Reject {
	for i := 0; v.confined && i < len(v.filters); i++ {
		hidden, rej := v.firstHidden(v.filters[i], [][]value.Datum{old})
		if hidden != nil {
			rej = tx.RejectSQL("42501", "ON CONFLICT DO UPDATE cannot change a row that view "+
				txt.Quote(v.filters[i].View)+" hides")
		}
		if rej != nil {
			return v.r.s.Conceal(v.def, rej)
		}
	}
	return nil
}

// firstHidden returns the first of the rows that does not pass a filter, or nil.
func (v *viewChecker) firstHidden(
	f sql.ViewFilter, rows [][]value.Datum,
) ([]value.Datum, *tx.Reject) {
	s := v.r.s
	if !s.Budget.Charge(v.rowWork*int64(len(rows)), 0) {
		return nil, table.BudgetExceeded()
	}
	passes := make([]bool, len(rows))
	if f.Asked != nil {
		passed, rej := v.r.checkRows(f.Asked, slices.Clone(rows))
		if rej != nil {
			return nil, rej
		}
		for _, place := range passed {
			passes[place[0].I] = true
		}
	}
	for i, vals := range rows {
		if f.Cond != nil {
			d, fault := expr.EvalRow(f.Cond, vals, s.Env())
			if fault != nil {
				return nil, tx.RejectError(fault)
			}
			passes[i] = !d.IsNull() && d.Bool()
		}
		if !passes[i] {
			return vals, nil
		}
	}
	return nil, nil
}
