package unnest

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
)

// pullSort decorrelates a Sort. Sorting the rows for all outer values together also sorts the rows
// for each value.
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

// perRow makes a correlated subquery with volatile functions run once per outer row, rather than
// once per distinct outer value. It appends a row number to l.Node and adds an outer reference to
// that number to the subquery.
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
	row := l.b.NewOuterRef(scope.OuterRef{Space: l.space, Expr: expr.Const{T: scope.Int8Type}},
		scope.Int8Type)
	l.remember(row.(expr.Outer).ID, number)
	return scope.Filtered(n, []expr.Expr{scope.Test("is_not_null", row)})
}
