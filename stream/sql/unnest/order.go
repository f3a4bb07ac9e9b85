package unnest

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
)

// pullSort orders the rows for all values at once, which orders those of each value too.
func (u *unnester) pullSort(n *plan.Sort) (*flat, bool) {
	ignored := u.set
	f, ok := u.pull(n.Input)
	if !ok || ignored || f.always {
		return f, ok
	}
	keys, side := slices.Clone(n.Keys), NewSide(f.node)
	for i, k := range keys {
		if u.free(f.outs[k.Col]) {
			return nil, false
		}
		keys[i].Col = side.Column(f.outs[k.Col])
	}
	f.node = &plan.Sort{Input: side.Done(), Keys: keys, Limit: -1}
	return f, true
}

// perRow prepares a correlated subquery with volatile functions to be evaluated for each row,
// rather than for each distinct value that it reads. It numbers the rows, in a new last column of
// l.Node, and makes the subquery read that number.
func (l *Linker) perRow(n plan.Node) plan.Node {
	if !l.b.Volatile(n) || !l.reads(n) {
		return n
	}
	number := scope.ColumnAt(plan.Width(l.Node), scope.Int8Type)
	l.Node = l.b.Once(&plan.Over{
		Input: l.Node, Names: []string{"row"},
		Calls: []plan.OverCall{{
			Func: plan.OverRowNumber, Type: scope.Int8Type,
			Frame: plan.Frame{End: plan.Bound{Kind: plan.CurrentRow}},
		}},
	})
	l.base = l.Node
	row := l.b.Around(scope.Outer{Space: l.space, Expr: expr.Const{T: scope.Int8Type}}, scope.Int8Type)
	l.remember(row.(expr.Outer).ID, number)
	return scope.Filtered(n, []expr.Expr{scope.Test("is_not_null", row)})
}
