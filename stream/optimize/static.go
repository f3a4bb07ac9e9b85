package optimize

import (
	"slices"

	"weir/stream/access"
	"weir/stream/barrier"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/rewrite"
)

// Static applies the transformations that need no statistics to the rewritten plan of a
// materialized view or a write, and charges meter. It returns p itself if none applies. Any other
// result has the same fields, rows and key, and must be rewritten again.
//
// Validators call it, so its results and charges are part of the protocol.
func Static(p plan.Node, meter *cost.Meter) plan.Node {
	if !hasJoin(p) || plan.Draws(p) {
		return p
	}
	s := &static{Meter: meter, pinned: access.CanFail}
	if mayHideRows(p) {
		s.pinned = mayLeak
	}
	out := rewrite.InParts(p, meter, s.visit)
	if !s.changed {
		return p
	}
	if meter.PayCheck(out); plan.Check(out) != nil {
		return p // it exceeds a limit of plans
	}
	return out
}

// mayHideRows reports whether a plan reads through a policy or a plain view. Whether those hide
// rows depends on the reader, but the plan must not.
func mayHideRows(p plan.Node) (may bool) {
	plan.Walk(p, func(n plan.Node) {
		s, ok := n.(*plan.Scan)
		may = may || ok && (s.Policies != "" || len(s.Through) > 0)
	})
	return may
}

// mayLeak reports whether an expression must not be evaluated for hidden rows.
func mayLeak(e expr.Expr) bool {
	may := access.CanFail(e)
	expr.Walk(e, func(e expr.Expr) bool {
		c, ok := e.(*expr.Call)
		may = may || ok && barrier.Leaky(c)
		return !may
	})
	return may
}

// static holds the state of one call of Static.
type static struct {
	*cost.Meter
	pinned  func(expr.Expr) bool // see graph
	changed bool
}

func (s *static) visit(n plan.Node) plan.Node {
	switch n.(type) {
	case *plan.Filter, *plan.Join:
		g := &graph{meter: s.Meter, pinned: s.pinned}
		if ids := g.add(n, maxLeaves); len(g.leaves) > 1 {
			if out := s.replan(n, g, ids); out != nil {
				s.changed = true
				return out
			}
			return s.visitLeaves(n, g)
		}
		n = s.factorOpaque(n)
	}
	return mapInputs(n, s.visit)
}

// visitLeaves visits the leaves of g in a plan that is made of them.
func (s *static) visitLeaves(n plan.Node, g *graph) plan.Node {
	s.PaySearch(len(g.leaves))
	if slices.ContainsFunc(g.leaves, func(l *leaf) bool { return l.written == n }) {
		return s.visit(n)
	}
	return mapInputs(n, func(in plan.Node) plan.Node { return s.visitLeaves(in, g) })
}

// factorOpaque factors the conditions of a full join or a band join, which is a leaf of any graph.
// Package rewrite then makes keys of the shared equalities.
func (s *static) factorOpaque(n plan.Node) plan.Node {
	f, isFilter := n.(*plan.Filter)
	if len(n.Scalars()) == 0 || isFilter && !isJoin(f.Input) {
		return n
	}
	g := &graph{meter: s.Meter, pinned: s.pinned}
	conds := g.normalized(n.Scalars()[0])
	if !g.derived {
		return n
	}
	if s.changed = true; !isFilter {
		return n.WithScalars([]expr.Expr{allOf(conds)})
	}
	// A join that has a condition takes a filter only if none of its conjuncts can fail.
	free := slices.DeleteFunc(slices.Clone(conds), s.pinned)
	rest := slices.DeleteFunc(conds, func(c expr.Expr) bool { return !s.pinned(c) })
	return filtered(filtered(f.Input, free), rest)
}

func isJoin(n plan.Node) bool {
	_, ok := n.(*plan.Join)
	return ok
}

// replan returns a better plan for the tree n, whose graph and columns are given, or nil.
func (s *static) replan(n plan.Node, g *graph, ids []int) plan.Node {
	// The classes only serve to copy filters. Joins keep the written equalities, because a watermark
	// passes through the very columns that they name.
	conds := slices.Clone(g.conds)
	g.findClasses()
	g.conds, g.classes = conds, nil
	order, moved := g.writtenOrder()
	if !moved && !g.derived {
		return nil
	}
	leaves := make([]plan.Node, len(g.leaves))
	for at, l := range g.leaves {
		leaves[at] = l.filtered(l.node)
	}
	g.payBuild(len(ids))
	m := &model{graph: g}
	s.Times(2, func() { s.PayPlan(n) })
	out := m.build(order, leaves).as(ids, n.Schema())
	if s.PayPlan(out); !keeps(plan.Derive(out), plan.Derive(n)) {
		return nil
	}
	return s.visitLeaves(out, g)
}

// keeps reports whether a plan has all properties of the one that it replaces.
func keeps(now, before plan.Props) bool {
	for i, frozen := range before.Frozen {
		if frozen && !now.Frozen[i] {
			return false
		}
	}
	sorted := func(key []int) []int { return slices.Sorted(slices.Values(key)) }
	return now.AppendOnly == before.AppendOnly && (now.Key == nil) == (before.Key == nil) &&
		slices.Equal(sorted(now.Key), sorted(before.Key))
}

// payBuild charges for building the plan of a graph with the given number of output columns.
func (g *graph) payBuild(width int) {
	g.meter.Pay(len(g.leaves) * (len(g.conds) + 8*len(g.cols)))
	g.meter.PaySearch(width * len(g.cols))
	g.meter.Times(4+len(g.cols)/16, func() {
		for _, c := range g.conds {
			g.meter.PayExpr(c.pred)
		}
		for _, l := range g.leaves {
			g.meter.PayExpr(l.filters...)
			g.meter.PayExpr(l.residual...)
			g.meter.Pay(len(l.keys))
		}
	})
}
