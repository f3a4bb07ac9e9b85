package access

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// Joined is like Extended, but an equality with a constant also narrows the other side of a join.
// crossed reports whether there is such an equality. This is for proofs, whose verifier cannot
// evaluate one side of a join before it checks the ranges of the other.
func Joined(n plan.Node, key func(relation uint32) []int) (all []Access, crossed bool) {
	x := &expander{left: maxAtoms, joins: true}
	all = x.accesses(n, key)
	return all, x.crossed
}

// ofFixedKeys converts a join with a side in which some keys have only one value.
func (x *expander) ofFixedKeys(p *Probe, scan *plan.Scan) (alternatives, bool) {
	var values []value.Datum
	var columns []int
	for i, k := range p.Keys {
		if d, ok := x.onlyValue(p.By, k); ok {
			values, columns = append(values, d), append(columns, p.Columns[i])
		}
	}
	if values == nil {
		return nil, false
	}
	x.crossed = true
	return x.ofRows([][]value.Datum{values}, columns, scan)
}

// onlyValue returns the constant that a column equals in all rows of n, whatever n reads.
func (x *expander) onlyValue(n plan.Node, column int) (d value.Datum, ok bool) {
	if !x.spend(1) {
		return d, false
	}
	switch n := n.(type) {
	case *plan.Filter:
		all := conjuncts(n.Pred, nil)
		if !x.spend(len(all)) {
			return d, false
		}
		for _, c := range all {
			if d, ok = equated(c, column); ok {
				return d, true
			}
		}
	case *plan.Project:
		if from, plain := Unwidened(n.Exprs[column]).(expr.Column); plain {
			return x.onlyValue(n.Input, from.Index)
		}
	case *plan.Join:
		if n.Kind != plan.InnerJoin {
			break
		}
		if i := slices.Index(n.LeftKeys, column); i >= 0 {
			d, ok = x.onlyValue(n.Right, n.RightKeys[i])
		} else if i := slices.Index(n.RightKeys, column-plan.Width(n.Left)); i >= 0 {
			d, ok = x.onlyValue(n.Left, n.LeftKeys[i])
		}
	}
	if input, from := plan.InputColumn(n, column); !ok && from >= 0 {
		return x.onlyValue(n.Children()[input], from)
	}
	return d, ok
}

// equated recognises column = constant.
func equated(e expr.Expr, column int) (value.Datum, bool) {
	if c, ok := e.(*expr.Call); ok && function(c) == "eq" && len(c.Args) == 2 {
		for i, arg := range c.Args {
			col, isColumn := Unwidened(arg).(expr.Column)
			k, isConstant := c.Args[1-i].(expr.Const)
			if isColumn && isConstant && col.Index == column && k.D.Kind == arg.Type().Kind {
				return k.D, true
			}
		}
	}
	return value.Datum{}, false
}
