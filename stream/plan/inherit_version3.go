package plan

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// Protocol version 4 binds the same text to other calls than version 3, which rounds numerics to 38
// digits. Grafts ignore that difference. Otherwise no view with an amount could be changed after
// the upgrade without losing the totals of expired rows. Inherited operators keep their calls.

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

// Outdated reports whether the graft has a call of version 3 where next, its original, has a newer
// one.
func (g *Graft) Outdated(next Node) bool {
	superseded := map[fn.Func]bool{}
	eachCall(next, func(id fn.Func) {
		if former := expr.FuncInVersion3(id); former != id {
			superseded[former] = true
		}
	})
	count := func(root Node) (count int) {
		eachCall(root, func(id fn.Func) {
			if superseded[id] {
				count++
			}
		})
		Walk(root, func(n Node) {
			for _, c := range aggregateCalls(n) {
				if !c.Wide && c.Arg >= 0 && CanRound(c.Func, n.Children()[0].Schema()[c.Arg].Type) {
					count++
				}
			}
		})
		return count
	}
	return count(g.Plan) > count(next)
}

func eachCall(root Node, visit func(fn.Func)) {
	Walk(root, func(n Node) {
		for _, e := range n.Scalars() {
			expr.Walk(e, func(e expr.Expr) bool {
				if c, ok := e.(*expr.Call); ok {
					visit(c.Fn)
				}
				return true
			})
		}
	})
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

// exprKey is equal for expressions that a graft takes for equal.
func exprKey(e expr.Expr) string { return string(expr.AppendExpr(nil, expr.AsInVersion3(e))) }

// asInVersion3 is expr.AsInVersion3 for a node without its inputs. It may change n.
func asInVersion3(n Node) Node {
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
		scalars[i] = expr.AsInVersion3(e)
	}
	return n.WithScalars(scalars)
}
