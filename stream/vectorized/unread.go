package vectorized

import (
	"weir/stream/expr"
	"weir/stream/plan"
)

// A Flatten repeats its input row beside each row of its functions. If the input is the large
// document that a function takes apart, that is quadratic, although nothing may read the copies.

// readOfFlattens returns, for each Flatten, which of its columns are read, or nil for all.
func (x *execution) readOfFlattens(p plan.Node) map[*plan.Flatten][]bool {
	reads, seen := map[*plan.Flatten][]bool{}, map[plan.Node]bool{}
	var visit func(n plan.Node, read []bool) // a nil read means all columns
	visit = func(n plan.Node, read []bool) {
		if seen[n] || x.shared.of(n) != nil {
			if read = nil; seen[n] && !passesColumns(n) {
				return
			}
		}
		seen[n] = true
		if f, ok := n.(*plan.Flatten); ok {
			reads[f] = read
		}
		below := columnsRead(n, read)
		for _, child := range n.Children() {
			visit(child, below)
		}
	}
	visit(p, nil)
	return reads
}

// passesColumns reports whether the columns that a node reads depend on those that are read of it.
func passesColumns(n plan.Node) bool {
	switch n.(type) {
	case *plan.Filter, *plan.Flatten:
		return true
	}
	return false
}

// columnsRead returns the input columns that a node needs for the given output columns, or nil if
// it may need all.
func columnsRead(n plan.Node, read []bool) []bool {
	var below []bool
	var exprs []expr.Expr
	switch n := n.(type) {
	case *plan.Project:
		below, exprs = make([]bool, plan.Width(n.Input)), n.Exprs
	case *plan.Aggregate:
		below = make([]bool, plan.Width(n.Input))
		for _, c := range n.GroupBy {
			below[c] = true
		}
		for _, call := range n.Calls {
			call.Columns(func(c int) { below[c] = true })
		}
	case *plan.Filter:
		if read != nil {
			below, exprs = append(below, read...), []expr.Expr{n.Pred}
		}
	case *plan.Flatten:
		if read != nil {
			below, exprs = append([]bool{}, read[:plan.Width(n.Input)]...), n.Scalars()
		}
	}
	for _, e := range exprs {
		for _, c := range expr.Columns(e) {
			below[c] = true
		}
	}
	return below
}
