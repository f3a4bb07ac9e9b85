package rewrite

import (
	"slices"

	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
)

// pushFilters moves conditions towards the rows that they judge. A condition moves only if it
// cannot fail, so that no row fails which did not fail before; a row that is dropped earlier may
// escape a failure further up, as in PostgreSQL.
func (r rewriter) pushFilters(n plan.Node) plan.Node {
	f, ok := n.(*plan.Filter)
	if !ok {
		return n
	}
	r.Pay(cost.Unit)
	r.Times(4, func() { r.PayExpr(f.Pred) })
	movable := r.movable(f.Input)
	var down, stay []expr.Expr
	for _, c := range conjuncts(f.Pred) {
		if !expr.CanFail(c) && movable(expr.Columns(c)) && mayPrecede(c, f.Input) {
			down = append(down, c)
		} else {
			stay = append(stay, c)
		}
	}
	if len(down) == 0 {
		return n
	}
	return filtered(r.below(f.Input, down), stay)
}

func conjuncts(e expr.Expr) []expr.Expr { return plan.Conjuncts(e) }

// filtered puts conditions over a node, pushing them further if they can go.
func filtered(n plan.Node, conds []expr.Expr) plan.Node {
	switch {
	case len(conds) == 0:
		return n
	case len(conds) == 1:
		return &plan.Filter{Input: n, Pred: conds[0]}
	case len(conds) > fn.MaxArgs:
		first := filtered(n, conds[:fn.MaxArgs])
		return filtered(first, conds[fn.MaxArgs:])
	}
	return &plan.Filter{Input: n, Pred: &expr.And{Args: conds}}
}

// movable returns a test of whether a condition over some columns of a node can be applied to the
// node's input instead.
func (r rewriter) movable(n plan.Node) func(cols []int) bool {
	switch n := n.(type) {
	case *plan.Filter, // the two become one
		*plan.UnionAll, *plan.SetOp, *plan.TemporalFilter, *plan.Lateness:
		return func([]int) bool { return true }
	case *plan.Project:
		return every(func(i int) bool { return leaf(n.Exprs[i]) })
	case *plan.Window, *plan.Flatten:
		width := plan.Width(n.Children()[0])
		return every(func(i int) bool { return i < width })
	case *plan.Aggregate: // whole groups go; the one group of all rows always stays
		if len(n.GroupBy) > 0 {
			return every(func(i int) bool { return i < len(n.GroupBy) })
		}
	case *plan.Join: // an outer row that goes would be no match for anything
		if n.Kind != plan.FullJoin {
			return oneSide(plan.Width(n.Left), n.Kind == plan.InnerJoin)
		}
	case *plan.Asof: // a right row that goes would let another one match
		return oneSide(plan.Width(n.Left), false)
	case *plan.Session:
		return r.wholePartitions(n.PartitionBy)
	case *plan.TopN:
		return r.wholePartitions(n.PartitionBy)
	case *plan.Over:
		return r.wholePartitions(n.PartitionBy)
	}
	return func([]int) bool { return false }
}

func every(ok func(col int) bool) func(cols []int) bool {
	return func(cols []int) bool {
		return !slices.ContainsFunc(cols, func(i int) bool { return !ok(i) })
	}
}

// oneSide tests for columns of the left side of a join alone, or with right of the right side.
func oneSide(left int, right bool) func(cols []int) bool {
	return func(cols []int) bool {
		return len(cols) > 0 && (cols[len(cols)-1] < left || right && cols[0] >= left)
	}
}

func (r rewriter) wholePartitions(by []int) func(cols []int) bool {
	within := every(func(i int) bool { return slices.Contains(by, i) })
	return func(cols []int) bool {
		r.PaySearch(len(cols) * len(by))
		return len(cols) > 0 && within(cols)
	}
}

// below puts conditions under a node.
func (r rewriter) below(n plan.Node, conds []expr.Expr) plan.Node {
	switch n := n.(type) {
	case *plan.Filter: // the lower condition goes first, as before
		r.PayExpr(n.Pred)
		if callsForPolicy(n.Pred) {
			return n.With([]plan.Node{r.push(n.Input, conds, same)})
		}
		return filtered(n.Input, append(conjuncts(n.Pred), conds...))
	case *plan.Project:
		return n.With([]plan.Node{r.push(n.Input, conds, func(c expr.Expr) expr.Expr {
			return expr.Substitute(c, n.Exprs)
		})})
	case *plan.Window, *plan.TopN, *plan.Over, *plan.Flatten:
		return n.With([]plan.Node{r.push(n.Children()[0], conds, same)})
	case *plan.Aggregate:
		return n.With([]plan.Node{r.push(n.Input, conds, func(c expr.Expr) expr.Expr {
			return expr.Remap(c, func(i int) int { return n.GroupBy[i] })
		})})
	case *plan.Join:
		left := plan.Width(n.Left)
		var l, right []expr.Expr
		for _, c := range conds {
			if expr.Columns(c)[0] < left {
				l = append(l, c)
			} else {
				right = append(right, expr.Shift(c, -left))
			}
		}
		return n.With([]plan.Node{r.push(n.Left, l, same), r.push(n.Right, right, same)})
	case *plan.Asof:
		return n.With([]plan.Node{r.push(n.Left, conds, same), n.Right})
	case *plan.Session, *plan.TemporalFilter:
		return n.With([]plan.Node{r.push(n.Children()[0], conds, same)})
	case *plan.UnionAll, *plan.SetOp, *plan.Lateness:
		old := n.Children()
		kids := make([]plan.Node, len(old))
		for i, in := range old {
			kids[i] = r.push(in, conds, same)
		}
		return n.With(kids)
	}
	return filtered(n, conds)
}

func same(e expr.Expr) expr.Expr { return e }

// push puts conditions over an input and on through it.
func (r rewriter) push(n plan.Node, conds []expr.Expr, over func(expr.Expr) expr.Expr) plan.Node {
	moved := make([]expr.Expr, len(conds))
	for i, c := range conds {
		moved[i] = over(c)
	}
	r.PayExpr(moved...)
	return r.pushFilters(filtered(n, moved))
}
