package bind

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
	"weir/stream/value"
)

// withPartialGroups lets the aggregates below running totals free their closed groups. A sum of
// sums needs only what a late row adds to its group, and not the group itself. It returns any other
// node unchanged.
func (p *frontierPlanner) withPartialGroups(n plan.Node) plan.Node {
	over, ok := n.(*plan.Over)
	if !ok || !plan.RetractsBelowWatermark(over.Input) {
		return n
	}
	exact, totals := slices.Clone(over.PartitionBy), []plan.AggCall(nil)
	for _, k := range over.Keys {
		exact = append(exact, k.Col)
	}
	running := func(f plan.Frame) bool {
		return f.Start.Kind == plan.UnboundedPreceding && f.End.Kind == plan.CurrentRow &&
			f.Exclude == plan.ExcludeNone
	}
	for _, c := range over.Calls {
		if c.Func != plan.OverAggregate || !running(c.Frame) {
			return n
		}
		totals = append(totals, c.Call)
	}
	if in := p.splitGroups(over.Input, exact, totals); in != nil {
		return n.With([]plan.Node{in})
	}
	return n
}

// splitGroups marks the aggregates in n as partial, or returns nil if that would change the given
// totals over its rows. All parts of a group must agree in the columns exact.
func (p *frontierPlanner) splitGroups(n plan.Node, exact []int, totals []plan.AggCall) plan.Node {
	if slices.ContainsFunc(totals, func(c plan.AggCall) bool { return c.Arg < 0 || c.Filter >= 0 }) {
		return nil
	}
	p.a.b.PayPlan(n)
	var below []int
	totals = slices.Clone(totals)
	switch n := n.(type) {
	case *plan.Aggregate:
		return p.splitAggregate(n, exact, totals)
	case *plan.Filter:
		below = slices.Concat(exact, expr.Columns(n.Pred))
	case *plan.Window:
		added := func(col int) bool { return col >= plan.Width(n.Input) }
		below = append(slices.DeleteFunc(slices.Clone(exact), added), n.TimeCol)
	case *plan.Project:
		for i, e := range n.Exprs { // an expression could fail for a part, and not for the whole
			if slices.Contains(exact, i) || expr.CanFail(e) {
				below = append(below, expr.Columns(e)...)
			}
		}
	default:
		return nil
	}
	for i := range totals {
		var in plan.Node
		if in, totals[i].Arg = plan.ColumnBelow(n, totals[i].Arg); in == nil {
			return nil
		}
	}
	slices.Sort(below)
	if in := p.splitGroups(n.Children()[0], slices.Compact(below), totals); in != nil {
		return n.With([]plan.Node{in})
	}
	return nil
}

// splitAggregate is splitGroups for an aggregate. It overwrites totals.
func (p *frontierPlanner) splitAggregate(n *plan.Aggregate, exact []int, totals []plan.AggCall,
) plan.Node {
	keys := len(n.GroupBy)
	if slices.ContainsFunc(exact, func(col int) bool {
		return col >= keys && n.Calls[col-keys].Func != aggregates.Representative
	}) {
		return nil
	}
	for i, c := range totals {
		if c.Arg < keys || !combines(c, n.Calls[c.Arg-keys]) {
			return nil
		}
		totals[i] = n.Calls[c.Arg-keys]
	}
	out := *n
	if out.Partial = true; plan.RetractsBelowWatermark(n.Input) {
		if out.Input = p.splitGroups(n.Input, n.GroupBy, totals); out.Input == nil {
			return nil
		}
	}
	return &out
}

// combines reports whether outer has the same result over the results of inner, however the rows of
// inner are divided into groups. Sums of floats do not, because each group is rounded.
func combines(outer, inner plan.AggCall) bool {
	if outer.Func == aggregates.Min || outer.Func == aggregates.Max {
		return inner.Func == outer.Func
	}
	adds := inner.Func == aggregates.Sum || inner.Func == aggregates.Count ||
		inner.Func == aggregates.CountStar
	return outer.Func == aggregates.Sum && adds && !outer.Distinct && !inner.Distinct &&
		inner.Type.Kind != value.Float4 && inner.Type.Kind != value.Float8
}
