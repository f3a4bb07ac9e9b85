package engine

import (
	"slices"
	"strings"

	"weir/internal/invariant"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/value"
)

// Constraints are Indexes that know whether the rows of a table satisfy its constraints. They may
// not while a new one is being validated, or a check is deferred.
type Constraints interface {
	Satisfied(table uint32) bool
}

// overlapTest recognises a condition that holds only if a column of ranges overlaps a constant, and
// returns that constant as one range.
func overlapTest(e expr.Expr) (column expr.Column, hull value.Range, ok bool) {
	call, ok := e.(*expr.Call)
	if !ok || len(call.Args) != 2 {
		return column, hull, false
	}
	name, _, _ := strings.Cut(string(call.Fn), "(")
	for i, arg := range call.Args {
		column, isColumn := arg.(expr.Column)
		other, isConstant := call.Args[1-i].(expr.Const)
		if !isColumn || !isConstant || !column.T.Kind.IsRange() || other.D.IsNull() ||
			name != "overlap" && name != []string{"contains", "contained"}[i] {
			continue
		}
		if !other.D.Kind.Ranged() {
			return column, value.Point(other.D), true
		} else if ranges := value.Ranges(other.D); len(ranges) > 0 {
			return column, value.Hull(ranges), true
		}
	}
	return column, hull, false
}

func isOverlapTest(e expr.Expr) bool {
	_, _, ok := overlapTest(e)
	return ok
}

// boundOverlap returns a filter of a scan with bounds for a column that it tests for an overlap, or
// else f. Under an EXCLUDE constraint the ranges of a group follow each other in its index. The
// first that can overlap a constant is thus the last one that sorts before it.
func (x *planner) boundOverlap(f *plan.Filter) plan.Node {
	scan, _ := f.Input.(*plan.Scan)
	all := plan.Conjuncts(f.Pred)
	at := slices.IndexFunc(all, isOverlapTest)
	if at < 0 || scan == nil || !scan.Stored {
		return f
	}
	column, hull, _ := overlapTest(all[at])
	bounds, ok := sameGroup(x.rels[scan.Relation].def, scan, column.Index, all)
	if c, tells := x.env.Indexes.(Constraints); !ok || !tells || !c.Satisfied(scan.Relation) {
		return f
	}
	// The greatest range that begins with a value.
	from := func(b value.Bound) value.Datum {
		open := value.Range{Lower: b, Upper: value.Bound{Value: value.NullDatum, Upper: true}}
		return value.FromRanges(column.T.Kind, []value.Range{open})
	}
	if end := hull.Upper.Value; !end.IsNull() {
		bounds = append(bounds, comparison("<=", column, from(value.Point(end).Lower)))
	}
	before := append(slices.Clip(bounds), comparison("<=", column, from(hull.Lower)))
	last := &plan.Sort{
		Input: withColumns(filtered(scan, before), []int{column.Index}), Limit: 1,
		Keys: []plan.SortKey{{Desc: true, NullsFirst: true}},
	}
	if p, _ := x.onlyPath(last); !p.First() {
		return f
	}
	if rows := x.evaluate(last, maxSeekRows); rows != nil && len(rows.Rows) == 1 {
		bounds = append(bounds, comparison(">=", column, rows.Rows[0][0]))
	}
	if len(bounds) == 0 {
		return f
	}
	return filtered(scan, append(bounds, all...))
}

// sameGroup returns those of the conditions that confine a scan to rows in which a column has no
// overlapping ranges. ok is false if no constraint promises that.
func sameGroup(def *catalog.Relation, scan *plan.Scan, column int, conditions []expr.Expr) (
	group []expr.Expr, ok bool,
) {
	for _, u := range def.Uniques {
		at := u.Exclusion.Overlap - 1
		if at < 0 || u.Where != nil || u.Timing != catalog.Immediate ||
			u.Keys[at].Column != scan.Columns[column] {
			continue
		}
		group = nil
		for _, k := range slices.Delete(slices.Clone(u.Keys), at, at+1) {
			if i := slices.IndexFunc(conditions, func(e expr.Expr) bool {
				c := equatedColumn(e)
				return c >= 0 && scan.Columns[c] == k.Column
			}); i >= 0 {
				group = append(group, conditions[i])
			}
		}
		if len(group) == len(u.Keys)-1 {
			return group, true
		}
	}
	return nil, false
}

// equatedColumn returns the column of a condition that compares one with a constant by =, or -1.
func equatedColumn(e expr.Expr) int {
	if call, ok := e.(*expr.Call); ok && strings.HasPrefix(string(call.Fn), "eq(") {
		for i, arg := range call.Args {
			c, isColumn := access.Unwidened(arg).(expr.Column)
			if _, isConstant := call.Args[1-i].(expr.Const); isColumn && isConstant {
				return c.Index
			}
		}
	}
	return -1
}

// comparison compares a column with a value of its kind.
func comparison(operator string, c expr.Column, d value.Datum) expr.Expr {
	id, _, result, err := library.Resolve(operator, []value.Type{c.T, c.T})
	invariant.Check(err == nil, "no operator %s for %s: %v", operator, c.T, err)
	return &expr.Call{Fn: id, Args: []expr.Expr{c, expr.Const{D: d, T: c.T}}, T: result}
}
