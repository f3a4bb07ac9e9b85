package order

import (
	"slices"

	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
)

// The volatile functions in the projection below the root's Sort are called in sort order, but only
// if no sort key in that projection is volatile (see engine.VolatileEvaluator).

// SortBeforeVolatile moves the volatile sort keys of the root into a projection of their own, if
// other volatile functions would otherwise be called before sorting.
func SortBeforeVolatile(n plan.Node, m *cost.Meter) plan.Node {
	s, p := volatileRoot(n)
	if p == nil {
		return n
	}
	m.PayExpr(p.Exprs...)
	isKey := make([]bool, len(p.Exprs))
	for _, k := range s.Keys {
		isKey[k.Col] = true
	}
	below, above := projectColumns(p.Input, span(0, plan.Width(p.Input))), *p
	above.Input, above.Exprs = below, slices.Clone(p.Exprs)
	for i, e := range p.Exprs {
		if isKey[i] && expr.Draws(e) {
			above.Exprs[i] = expr.Column{Index: appendHidden(below, e, "order"), T: e.Type()}
		}
	}
	if len(below.Exprs) == plan.Width(p.Input) || !slices.ContainsFunc(above.Exprs, expr.Draws) {
		return n
	}
	return s.With([]plan.Node{&above})
}

// volatileRoot returns the root and its input, if they are a Sort and a volatile projection.
func volatileRoot(n plan.Node) (*plan.Sort, *plan.Project) {
	if s, ok := n.(*plan.Sort); ok {
		if p, ok := s.Input.(*plan.Project); ok && slices.ContainsFunc(p.Exprs, expr.Draws) {
			return s, p
		}
	}
	return nil, nil
}

// volatileAfterSort returns the projection below the root n if its volatile functions are called
// after sorting, and otherwise nil.
func volatileAfterSort(n plan.Node, m *cost.Meter) *plan.Project {
	s, p := volatileRoot(n)
	if p == nil {
		return nil
	}
	for _, k := range s.Keys {
		if m.PayExpr(p.Exprs[k.Col]); expr.Draws(p.Exprs[k.Col]) {
			return nil
		}
	}
	return p
}
