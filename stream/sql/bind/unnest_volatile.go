package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/plan"
)

// makeRepeatable ensures that a domain, which evaluates the rows of l a second time, finds the same
// values. That is impossible if they are volatile and themselves correlated.
func (l *linker) makeRepeatable(values *plan.Project) error {
	if !l.b.volatile(values.Input) || !l.b.varies(values.Input, columnsOf(values.Exprs...)) {
		return nil
	}
	l.node = l.b.once(l.node)
	if values.Input = l.node; l.b.volatile(l.node) {
		return l.b.unsupported(0, "a subquery that reads volatile values of a correlated subquery is",
			"Compute the volatile values in a WITH query or a temporary table first.")
	}
	return nil
}

// varies reports whether the distinct values of some columns may differ between two evaluations.
func (b *binder) varies(n plan.Node, cols []int) bool {
	b.PayPlan(n)
	cols = slices.Compact(slices.Sorted(slices.Values(cols)))
	switch n := n.(type) {
	case *plan.Project:
		used := make([]expr.Expr, len(cols))
		for i, c := range cols {
			used[i] = n.Exprs[c]
		}
		return slices.ContainsFunc(used, expr.Draws) || b.varies(n.Input, columnsOf(used...))
	case *plan.Filter:
		return expr.Draws(n.Pred) || b.varies(n.Input, append(cols, columnsOf(n.Pred)...))
	case *plan.Over:
		if len(n.Calls) == 1 && n.Calls[0].Func == plan.OverRowNumber &&
			len(n.Keys)+len(n.PartitionBy) == 0 { // as perRow makes it
			own, _ := splitColumns(cols, plan.Width(n.Input))
			return b.varies(n.Input, own)
		}
	case *plan.Join:
		width := plan.Width(n.Left)
		if left, right := splitColumns(cols, width); n.Kind == plan.LeftJoin && right == nil {
			return b.varies(n.Left, left)
		}
		left, right := splitColumns(append(cols, columnsOf(n.Scalars()...)...), width)
		return b.varies(n.Left, append(left, n.LeftKeys...)) ||
			b.varies(n.Right, append(right, n.RightKeys...))
	}
	return b.volatile(n)
}

func columnsOf(list ...expr.Expr) (cols []int) {
	for _, e := range list {
		cols = append(cols, expr.Columns(e)...)
	}
	return cols
}

// splitColumns returns the columns below width, and the others counted from width.
func splitColumns(cols []int, width int) (left, right []int) {
	for _, c := range cols {
		if c < width {
			left = append(left, c)
		} else {
			right = append(right, c-width)
		}
	}
	return left, right
}

// checkJoinKeys refuses a volatile equality between the sides of a join. As a key, it would be
// evaluated for each row instead of each pair.
func (b *binder) checkJoinKeys(conds []expr.Expr, width, at int) error {
	volatile := func(c expr.Expr) bool { return expr.Draws(c) && b.pairKeys(c, width) != nil }
	if b.rules.Has(legacy.VolatileJoinConditions) || !slices.ContainsFunc(conds, volatile) {
		return nil
	}
	return b.unsupported(at, "a volatile function in a join condition is",
		"Compute the value in a subquery in FROM.")
}
