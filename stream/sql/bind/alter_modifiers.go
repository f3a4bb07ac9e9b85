package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
	"weir/stream/value"
)

// The result of max(price) has the type modifier of price in Weir, but none in PostgreSQL. That
// matters only in a new table, where the modifier would round the rows that are inserted later.

// withoutComputedModifiers removes the modifiers of the columns for which isComputed holds. A
// char(n) keeps its length, from which its trailing spaces follow.
func (b *binder) withoutComputedModifiers(n plan.Node) plan.Node {
	if s, ok := n.(*plan.Sort); ok {
		return s.With([]plan.Node{b.withoutComputedModifiers(s.Input)})
	}
	out, fields := n, n.Schema()
	for i, f := range fields {
		t := withoutModifier(f.Type)
		if f.Hidden || t == f.Type || f.Type.HasChar() || f.Type.Elem == value.Text ||
			!b.isComputed(n, i) {
			continue
		}
		if out == n {
			out = editableProjection(n)
		}
		exprs := out.(*plan.Project).Exprs
		exprs[i] = relabel(exprs[i], t)
	}
	return out
}

// withoutNullLiterals removes the untyped NULLs from the arguments of COALESCE if all others have a
// type. PostgreSQL's planner does so before it derives the modifier.
func withoutNullLiterals(list []scalar) []scalar {
	typed := slices.DeleteFunc(slices.Clone(list), scalar.untyped)
	if len(typed) == 0 || slices.ContainsFunc(list, isUntypedValue) {
		return list
	}
	if len(typed) == 1 { // a single argument would be taken for a cast
		return append(typed, scalar{expr: expr.Const{T: typed[0].typ()}})
	}
	return typed
}

// isComputed reports whether a column of n is the result of an aggregate, of a window or
// set-returning function, or of a CASE without ELSE.
func (b *binder) isComputed(n plan.Node, col int) bool {
	b.Pay(cost.Unit)
	inputs := n.Children()
	switch n := n.(type) {
	case *plan.Project:
		return b.computes(n.Exprs[col], n.Input)
	case *plan.Scan:
		if b.rules.Has(legacy.TableAsRoundsLaterRows) {
			return false
		}
		if r := b.catalog.ByID(n.Relation); r != nil && r.Kind == catalog.View {
			query := b.decode(r.Plan)
			return n.Columns[col] < plan.Width(query) && b.isComputed(query, n.Columns[col])
		}
	case *plan.Aggregate:
		if col < len(n.GroupBy) {
			return b.isComputed(n.Input, n.GroupBy[col])
		}
		c := n.Calls[col-len(n.GroupBy)]
		constructor := c.Func == plan.ArrayAgg && n.Names[col] == arrayColumn &&
			!b.rules.Has(legacy.TableAsLosesModifiers)
		return c.Func != aggregates.Representative && c.Func != plan.SingleValue && !constructor ||
			b.isComputed(n.Input, c.Arg)
	case *plan.UnionAll, *plan.SetOp:
		return slices.ContainsFunc(inputs, func(in plan.Node) bool { return b.isComputed(in, col) })
	case *plan.Filter, *plan.Sort, *plan.TopN, *plan.Once, *plan.Join, *plan.Over, *plan.Flatten:
		for _, in := range inputs { // these have the columns of their inputs, and then their own
			width := plan.Width(in)
			if b.Pay(width); col < width {
				return b.isComputed(in, col)
			}
			col -= width
		}
		return true
	}
	return false
}

// computes is like isComputed for an expression over the columns of in.
func (b *binder) computes(e expr.Expr, in plan.Node) bool {
	b.Pay(exprTicks) // an expression is visited again for each reference to its column
	some := func(list []expr.Expr) bool {
		return slices.ContainsFunc(list, func(e expr.Expr) bool { return b.computes(e, in) })
	}
	switch e := e.(type) {
	case expr.Column:
		return b.isComputed(in, e.Index)
	case *expr.Coalesce: // with one argument it is a cast
		return len(e.Args) > 1 && some(e.Args)
	case *expr.Case:
		return e.Else == nil || some(e.Thens) || b.computes(e.Else, in)
	case *expr.Call:
		return !b.rules.Has(legacy.TableAsRoundsLaterRows) && slices.ContainsFunc(e.Args,
			func(a expr.Expr) bool { return a.Type() != withoutModifier(a.Type()) && b.computes(a, in) })
	}
	return false
}
