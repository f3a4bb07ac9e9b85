package optimize

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// Aggregating before a join pays if groups have at least minGroupRows rows, and if the join would
// keep at least the fraction minJoined of the rows.
const (
	minGroupRows = 2
	minJoined    = 0.5
)

// aggregateEagerly moves an aggregate below an inner or left join (Yan and Larson, "Eager
// Aggregation and Lazy Aggregation", 1995). It handles the case in which nothing remains to be
// aggregated above: each group is one row of one side, and the calls read only the other side.
// Otherwise, or if that does not pay, it returns nil.
func aggregateEagerly(a *plan.Aggregate, e *Estimator) plan.Node {
	j, ok := a.Input.(*plan.Join)
	if !ok || j.Residual != nil || len(j.LeftKeys) == 0 || len(a.Calls) == 0 {
		return nil
	}
	width := plan.Width(j.Left)
	left, right := side{j.Left, j.LeftKeys, 0}, side{j.Right, j.RightKeys, width}
	switch j.Kind {
	case plan.InnerJoin:
		if n := aggregateSide(a, right, left, e); n != nil {
			return n
		}
		return aggregateSide(a, left, right, e)
	case plan.LeftJoin:
		return aggregateSide(a, left, right, e)
	}
	return nil
}

// side is an input of a join.
type side struct {
	node plan.Node
	keys []int
	base int // its first column in the join's output
}

// aggregateSide aggregates the side many of the join below a, if a groups by the rows of the side
// one.
func aggregateSide(a *plan.Aggregate, one, many side, e *Estimator) plan.Node {
	j, fields := a.Input.(*plan.Join), many.node.Schema()
	rows := e.Rows(many.node)
	if !groupsByRow(a, one) || rows < minGroupRows*e.Distinct(many.node, many.keys) ||
		e.Rows(j) < minJoined*rows {
		return nil
	}
	below := &plan.Aggregate{Input: many.node, GroupBy: many.keys}
	for _, k := range many.keys {
		below.Names = append(below.Names, fields[k].Name)
	}
	below.Names = append(below.Names, a.Names[len(a.GroupBy):]...)
	out := &plan.Project{Names: a.Names, Input: &plan.Join{
		Kind: j.Kind, Left: one.node, Right: below, LeftKeys: one.keys, RightKeys: upTo(len(many.keys)),
	}}
	for i, f := range a.Schema()[:len(a.GroupBy)] {
		out.Exprs = append(out.Exprs, expr.Column{Index: a.GroupBy[i] - one.base, T: f.Type})
	}
	for i, c := range a.Calls {
		if c.Arg >= 0 && (c.Arg < many.base || c.Arg >= many.base+len(fields)) || !movable(c, j) {
			return nil
		}
		below.Calls = append(below.Calls, c.Moved(func(col int) int { return col - many.base }))
		result := expr.Column{Index: plan.Width(one.node) + len(many.keys) + i, T: c.Type}
		out.Exprs = append(out.Exprs, ifUnmatched(j.Kind, c, result))
	}
	return out
}

// groupsByRow reports whether the grouping columns are columns of a side, include a key of it, and
// have types whose equal values are identical.
func groupsByRow(a *plan.Aggregate, s side) bool {
	fields, key := s.node.Schema(), plan.Derive(s.node).Key
	for _, g := range a.GroupBy {
		if g -= s.base; g < 0 || g >= len(fields) {
			return false
		}
		switch fields[g].Type.Kind {
		case value.Bool, value.Int2, value.Int4, value.Int8, value.Date, value.Timestamp,
			value.TimestampTZ, value.Text, value.UUID:
		default:
			return false
		}
	}
	return len(key) > 0 && !slices.ContainsFunc(key, func(k int) bool {
		return !slices.Contains(a.GroupBy, k+s.base)
	})
}

// movable reports whether a call has at most one argument, ignores NULLs, and cannot fail for
// groups that the join would have dropped.
func movable(c plan.AggCall, j *plan.Join) bool {
	if c.Extra >= 0 || c.Filter >= 0 || len(c.OrderBy) > 0 {
		return false
	}
	switch c.Func {
	case plan.CountStar, plan.Count, plan.Min, plan.Max:
		return true
	case plan.Sum:
		const maxDigits = 18 // these sums do not overflow in fewer than 2^32 rows
		t := j.Schema()[c.Arg].Type
		return t.Kind == value.Int2 || t.Kind == value.Int4 || t.Kind == value.Int8 ||
			t.Kind == value.Numeric && t.Precision > 0 && t.Precision <= maxDigits
	}
	return false
}

// ifUnmatched returns the result of a call after a join. A left row without a match formed a group
// of one row of NULLs.
func ifUnmatched(kind plan.JoinKind, c plan.AggCall, result expr.Expr) expr.Expr {
	if kind == plan.InnerJoin || c.Func != plan.Count && c.Func != plan.CountStar {
		return result
	}
	count := expr.Const{D: value.NewInt8(0), T: c.Type}
	if c.Func == plan.CountStar {
		count.D = value.NewInt8(1)
	}
	return &expr.Coalesce{Args: []expr.Expr{result, count}, T: c.Type}
}
