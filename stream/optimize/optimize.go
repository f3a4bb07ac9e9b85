package optimize

import (
	"slices"

	"weir/stream/plan"
	"weir/stream/sql/rewrite"
)

const (
	// minCost is the cost below which a plan takes less time to run than to optimize.
	minCost = 500
	// maxCostRatio is the fraction of the original's cost that an optimized plan must stay below.
	maxCostRatio = 0.98
)

// Plan returns a plan with the same fields and rows as p, a bound and rewritten ad hoc query. It
// returns p itself if it cannot improve it. s may be nil.
func Plan(p plan.Node, s Statistics) plan.Node {
	if !hasJoin(p) || plan.Draws(p) {
		return p
	}
	e := NewEstimator(s)
	before := e.cost(p)
	if before < minCost {
		return p
	}
	if better := improve(p, e); better != nil && e.cost(better) < maxCostRatio*before {
		return better
	}
	return p
}

// improve applies all transformations. It returns nil if the result exceeds a limit of plans.
func improve(p plan.Node, e *Estimator) plan.Node {
	o := &optimizer{Estimator: e, effort: maxPlanPairs, done: map[plan.Node]plan.Node{}}
	out := rewrite.Apply(o.optimize(p))
	if eager := o.aggregateEarly(out); eager != out {
		out = rewrite.Apply(eager)
	}
	if plan.Check(out) != nil {
		return nil
	}
	return out
}

func hasJoin(n plan.Node) bool {
	_, join := n.(*plan.Join)
	return join || slices.ContainsFunc(n.Children(), hasJoin)
}

// cost estimates the work of the joins and aggregates of a plan, in probes of a hash table.
func (e *Estimator) cost(p plan.Node) (sum float64) {
	plan.Walk(p, func(n plan.Node) {
		switch n := n.(type) {
		case *plan.Join:
			sum += joinCost(e.Rows(n.Left), e.Rows(n.Right), e.Rows(n), len(n.LeftKeys) > 0)
		case *plan.Aggregate:
			sum += e.Rows(n.Input) + float64(buildWeight*e.Rows(n))
		}
	})
	return sum
}

type optimizer struct {
	*Estimator
	effort int                     // see model.order
	done   map[plan.Node]plan.Node // results of optimize
}

// optimize returns a plan with the same fields and rows as n.
func (o *optimizer) optimize(n plan.Node) plan.Node {
	out := o.done[n]
	if out == nil {
		out = o.transform(n)
		o.done[n] = out
	}
	return out
}

func (o *optimizer) transform(n plan.Node) plan.Node {
	switch n.(type) {
	case *plan.Filter, *plan.Join:
		if g, ids := newGraph(n); len(g.leaves) > 1 {
			return o.reorder(g).as(ids, n.Schema())
		}
	}
	return withInputs(n, o.optimize)
}

// aggregateEarly applies aggregateEagerly throughout a plan.
func (o *optimizer) aggregateEarly(n plan.Node) plan.Node {
	n = withInputs(n, o.aggregateEarly)
	if a, ok := n.(*plan.Aggregate); ok {
		if eager := aggregateEagerly(a, o.Estimator); eager != nil {
			return eager
		}
	}
	return n
}

// withInputs transforms the inputs of a node. It leaves those alone on whose keys, watermarks or
// recursive references the node depends.
func withInputs(n plan.Node, transform func(plan.Node) plan.Node) plan.Node {
	switch n.(type) {
	case *plan.Filter, *plan.Join, *plan.Aggregate, *plan.Project, *plan.Sort, *plan.TopN,
		*plan.Over, *plan.UnionAll, *plan.SetOp, *plan.Flatten, *plan.Window:
	default:
		return n
	}
	return mapInputs(n, transform)
}

// mapInputs transforms the inputs of a node. It returns n itself if none changes.
func mapInputs(n plan.Node, transform func(plan.Node) plan.Node) plan.Node {
	inputs := slices.Clone(n.Children())
	for i, in := range inputs {
		inputs[i] = transform(in)
	}
	if slices.Equal(inputs, n.Children()) {
		return n
	}
	return n.With(inputs)
}

// reorder returns the cheapest plan that it finds for a graph.
func (o *optimizer) reorder(g *graph) built {
	g.findClasses()
	m := newModel(g, o.Estimator)
	leaves := make([]plan.Node, len(g.leaves))
	for at, l := range g.leaves {
		leaves[at] = o.optimize(l.filtered(m.reduced(at, o.Estimator)))
	}
	return m.build(m.order(&o.effort), leaves)
}
