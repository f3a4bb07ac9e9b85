package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// validToColumn is the hidden column with the time at which a version was superseded or deleted.
const validToColumn = "weir_valid_to"

// tableDuring plans FOR SYSTEM_TIME ALL, BETWEEN and FROM ... TO: the versions of a table that were
// valid at some time of a period. A deletion ends a version, and is none itself.
func (b *binder) tableDuring(
	n *ast.RangeVar, clause *parse.SystemTime,
) (plan.Node, []string, error) {
	if !b.rules.Supports(feature.SystemTimePeriods) {
		return nil, nil, b.needsVersion4(clause.At, "FOR SYSTEM_TIME with a period")
	}
	r, err := b.relation(n)
	if err != nil {
		return nil, nil, err
	}
	h, err := b.historyOf(r, clause.At)
	if err != nil {
		return nil, nil, err
	}
	rows, names := versionScan(r, h)
	width := len(r.Columns)
	ends := &plan.Over{
		Input: rows, PartitionBy: r.Key, Names: []string{validToColumn},
		Calls: []plan.OverCall{{
			Func: plan.OverLead, Args: []int{width + catalog.HistValidFrom}, Type: timeType,
			Frame: plan.Frame{End: plan.Bound{Kind: plan.CurrentRow}},
		}},
	}
	for _, c := range h.Key[len(r.Key):] {
		ends.Keys = append(ends.Keys, plan.SortKey{Col: width + c})
	}
	p := projectFirst(ends, len(names)+1)
	p.Hide[len(names)] = true
	var out plan.Node = p
	conds := []expr.Expr{Test("is_false", ColumnAt(width+catalog.HistDeleted, boolType))}
	if clause.Period != parse.AllTimes {
		start, end, err := b.periodBounds(r, clause)
		if err != nil {
			return nil, nil, err
		}
		from, to := ColumnAt(width+catalog.HistValidFrom, timeType), ColumnAt(len(names), timeType)
		before := "<"
		if clause.Period == parse.Between {
			before = "<="
		}
		conds = append(conds, Compare(before, start, end), Compare(before, from, end),
			anyOf([]expr.Expr{isNull(to), Compare(">", to, start)}))
		if check := b.periodCovered(r, start); check != nil { // as in tableAsOf
			out = &plan.Join{Kind: plan.SemiJoin, Left: p, Right: Filtered(oneRow(), []expr.Expr{check})}
		}
	}
	return Filtered(out, conds), append(slices.Clip(names), validToColumn), nil
}

// periodBounds binds the start and end of a period. It rejects a constant start from which on
// versions may be missing.
func (b *binder) periodBounds(r *catalog.Relation, clause *parse.SystemTime) (
	start, end expr.Expr, err error,
) {
	start, at, err := b.systemTimeBound(clause.Time)
	if err != nil {
		return nil, nil, err
	}
	if end, _, err = b.systemTimeBound(clause.End); err != nil {
		return nil, nil, err
	}
	if d, constant := b.constantOf(start); constant && r.Options.Get(catalog.OptionGap) != "" {
		err = b.checkCovered(r, d, at)
	}
	return start, end, err
}

// periodCovered returns the check that a history has all versions from start on. It is nil if that
// is known: periodBounds has checked it for a materialized view, which never loses a version.
func (b *binder) periodCovered(r *catalog.Relation, start expr.Expr) expr.Expr {
	switch gap := r.Options.Get(catalog.OptionGap) != ""; {
	case b.inPlainView && !gap: // unbounded until withCurrentBounds sees a gap
		return historyCovers(&catalog.Relation{ID: r.ID}, start)
	case b.inView || !gap:
		return nil
	}
	return historyCovers(r, start)
}

// checkCovered rejects a time that precedes the start of the history of r.
func (b *binder) checkCovered(r *catalog.Relation, t value.Datum, at int) error {
	since, bounded := r.HistorySince()
	if t.IsNull() || !bounded || t.I >= since {
		return nil
	}
	e := b.errorf(at, value.StateNotCovered, "the history of %q does not cover %s", r.Name,
		value.Format(t))
	e.Detail = "It is complete since " + value.Format(value.NewTimestampTZ(since)) + "."
	return e
}
