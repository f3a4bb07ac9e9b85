package bind

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
)

// pullSort decorrelates a Sort. Sorting the rows for all outer values together also sorts the rows
// for each value.
func (u *unnester) pullSort(n *plan.Sort) (*flat, bool) {
	ignored := u.set
	f, ok := u.pull(n.Input)
	if !ok || ignored || f.always {
		return f, ok
	}
	keys, side := slices.Clone(n.Keys), newSide(f.node)
	for i, k := range keys {
		if u.free(f.outs[k.Col]) {
			return nil, false
		}
		keys[i].Col = side.column(f.outs[k.Col])
	}
	f.node = &plan.Sort{Input: side.done(), Keys: keys, Limit: -1}
	return f, true
}

// perRow makes a correlated subquery with volatile functions run once per outer row, rather than
// once per distinct outer value. It appends a row number to l.Node and adds an outer reference to
// that number to the subquery.
func (l *linker) perRow(n plan.Node) plan.Node {
	if !l.b.volatile(n) || !l.reads(n) {
		return n
	}
	number := ColumnAt(plan.Width(l.node), Int8Type)
	l.node = l.b.once(&plan.Over{
		Input: l.node, Names: []string{"row"},
		Calls: []plan.OverCall{{
			Func: plan.OverRowNumber, Type: Int8Type,
			Frame: plan.Frame{End: plan.Bound{Kind: plan.CurrentRow}},
		}},
	})
	l.base = l.node
	row := l.b.newOuterRef(outerRef{space: l.space, expr: expr.Const{T: Int8Type}},
		Int8Type)
	l.remember(row.(expr.Outer).ID, number)
	return Filtered(n, []expr.Expr{Test("is_not_null", row)})
}
