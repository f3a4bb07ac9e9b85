package plan

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// Protocol version 3 rounds numerics to 38 digits, so version 4 binds the same text to other calls.
// Grafts ignore that difference. Otherwise no view with an amount could be changed after the
// upgrade without losing the totals of expired rows. The inherited operators keep rounding.

// CanRound reports whether the aggregate of values of a type depends on AggCall.Wide. The sum of
// numerics of up to 19 digits, and every result over smaller integers, has at most 38.
func CanRound(f AggFunc, t value.Type) bool {
	switch f {
	case Sum:
		return t.Kind == value.Numeric && (t.Precision == 0 || t.Precision > 19)
	case Avg:
		return t.Kind == value.Numeric
	case StddevPop, StddevSamp, VarPop, VarSamp:
		return t.Kind == value.Numeric || t.Kind == value.Int8
	}
	return false
}

// Rounds reports whether the graft rounds a numeric that next, its original, computes exactly.
func (g *Graft) Rounds(next Node) bool { return roundings(g.Plan) > roundings(next) }

// roundings counts the calls of a plan that may round.
func roundings(root Node) (count int) {
	Walk(root, func(n Node) {
		for _, e := range n.Scalars() {
			expr.Walk(e, func(e expr.Expr) bool {
				if c, ok := e.(*expr.Call); ok && library.Wide(c.Fn, c.T) != c.Fn {
					count++
				}
				return true
			})
		}
		for _, c := range aggregateCalls(n) {
			if !c.Wide && c.Arg >= 0 && CanRound(c.Func, n.Children()[0].Schema()[c.Arg].Type) {
				count++
			}
		}
	})
	return count
}

func aggregateCalls(n Node) (calls []*AggCall) {
	switch n := n.(type) {
	case *Aggregate:
		for i := range n.Calls {
			calls = append(calls, &n.Calls[i])
		}
	case *Over:
		for i := range n.Calls {
			if n.Calls[i].Func == OverAggregate {
				calls = append(calls, &n.Calls[i].Call)
			}
		}
	}
	return calls
}

// rounding returns the expression that version 3 has in the place of e.
func rounding(e expr.Expr) expr.Expr {
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if c, ok := e.(*expr.Call); ok {
			if id, wide := strings.CutSuffix(string(c.Fn), fn.WideSuffix); wide {
				narrow := *c
				narrow.Fn = fn.Func(id)
				return &narrow
			}
		}
		return e
	})
}

// exprKey is equal for expressions that a graft takes for equal.
func exprKey(e expr.Expr) string { return string(expr.AppendExpr(nil, rounding(e))) }

// roundingNode is rounding for a node, without its inputs. n must be a copy that it may change.
func roundingNode(n Node) Node {
	switch n := n.(type) {
	case *Aggregate:
		n.Calls = slices.Clone(n.Calls)
	case *Over:
		n.Calls = slices.Clone(n.Calls)
	}
	for _, c := range aggregateCalls(n) {
		c.Wide = false
	}
	scalars := slices.Clone(n.Scalars())
	if len(scalars) == 0 {
		return n
	}
	for i, e := range scalars {
		scalars[i] = rounding(e)
	}
	return n.WithScalars(scalars)
}
