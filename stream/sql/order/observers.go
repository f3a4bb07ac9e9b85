package order

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
)

// This file handles the nodes whose output depends on the order of their input.

// advancesSequence reports whether n is a projection below the root that takes values from a
// sequence, and whose input has an order in which to take them. The projection at the root is
// evaluated after its Sort.
func (r *resolver) advancesSequence(n *plan.Project) bool {
	if plan.Node(n) == r.top {
		return false
	}
	r.PayExpr(n.Exprs...)
	if !slices.ContainsFunc(n.Exprs, expr.ChangesSequence) {
		return false
	}
	r.PayPlan(n)
	return plan.Closed(n) && len(r.ordered(n.Input).keys) > 0
}

// limitsByOrder reports whether the order of its input determines which rows a TopN keeps.
func (r *resolver) limitsByOrder(n *plan.TopN) bool {
	if n.Kind != plan.RowNumber || r.settled[n] {
		return false
	}
	least := byKey
	if len(n.Keys) > 0 {
		least = stated
	} else if len(n.PartitionBy) > 0 {
		least = incidental
	}
	in := r.ordered(n.Input)
	return len(in.keys) > 0 && in.strength >= least
}

func (r *resolver) topN(n *plan.TopN) orderedNode {
	in := r.ordered(n.Input)
	t := *n
	if t.Input = in.node; r.limitsByOrder(n) {
		t.Keys = breakTies(n.Keys, in.keys)
	}
	cols := span(0, plan.Width(n.Input))
	if n.Numbered {
		cols = append(cols, plan.Width(in.node))
	}
	out := orderedNode{node: &t, keys: ascending(n.PartitionBy), strength: incidental, unique: true}
	if n.Kind != plan.RowNumber || n.Limit != 1 { // a partition can have several rows
		out.keys, out.unique = concatKeys(out.keys, keysOf(n.Keys), in.keys), in.unique
		if out.strength = in.strength; len(n.Keys) > 0 {
			out.strength = stated
		}
	}
	return out.arrange(cols)
}

// isList reports whether a call collects its rows in input order, as array_agg does. With DISTINCT
// it sorts them instead.
func isList(c plan.AggCall) bool {
	f := c.Func.Def()
	return f.Family == aggregates.Ordered && f.OrderSensitive && !c.Distinct
}

// isEnd reports whether a call returns the value of the first or the last row of its input.
func isEnd(c plan.AggCall) bool { return c.Func == plan.FirstValue || c.Func == plan.LastValue }

// orderEnd adds the order of the input to such a call, and reports whether it has changed.
func (r *resolver) orderEnd(c *plan.AggCall, in orderedNode) bool {
	r.PaySearch(16 * (len(in.keys) + len(c.OrderBy)))
	single := in.unique && len(in.keys) == 0
	if len(c.OrderBy) == 0 && !single && (in.strength == byKey || c.Distinct) {
		r.Unordered(*c)
	}
	if c.Distinct || len(in.keys) == 0 || len(c.OrderBy) > 0 && in.strength != stated {
		return false
	}
	c.OrderBy = breakTies(c.OrderBy, in.keys)
	return true
}

// orderLists adds the order of the input to list aggregates, and reports whether any call changed.
// Several list aggregates get the same total order, so that their elements stay aligned.
func (r *resolver) orderLists(lists []*plan.AggCall, in orderedNode) (changed bool) {
	r.PaySearch(16 * len(lists) * (len(in.keys) + 2*len(lists)))
	ties := in.keys
	if len(lists) > 1 && !in.unique {
		for _, c := range lists {
			ties = append(slices.Clip(ties), ascending([]int{c.Arg, c.Extra})...)
		}
		ties = slices.DeleteFunc(ties, func(k key) bool { return k.Col < 0 })
	}
	for _, c := range lists {
		if len(ties) > 0 && (len(c.OrderBy) == 0 || len(lists) > 1 || in.strength == stated) {
			c.OrderBy, changed = breakTies(c.OrderBy, ties), true
		}
	}
	return changed
}

func (r *resolver) aggregate(n *plan.Aggregate) plan.Node {
	a := *n
	a.Calls = slices.Clone(n.Calls)
	var lists []*plan.AggCall
	changed := false
	for i, c := range a.Calls {
		switch {
		case r.settled[n] && !c.Distinct:
		case isList(c):
			lists = append(lists, &a.Calls[i])
		case isEnd(c) && r.Unordered != nil:
			changed = r.orderEnd(&a.Calls[i], r.ordered(n.Input)) || changed
		}
	}
	if (len(lists) == 0 || !r.orderLists(lists, r.ordered(n.Input))) && !changed {
		return withInputs(n, r.plain)
	}
	a.Input = r.ordered(n.Input).node
	return &a
}

// sequential reports whether a window call processes rows one by one, so that additional sort keys
// only break its ties. Other calls treat all peers alike, and additional keys would change which
// rows are peers. It may convert the call's frame to an equivalent ROWS frame.
func sequential(c *plan.OverCall, allPeers bool) bool {
	f := &c.Frame
	switch def := c.Func.Def(); {
	case c.Func != plan.OverAggregate && !def.Framed:
		return !def.ByRank
	case f.Exclude == plan.ExcludeGroup || f.Exclude == plan.ExcludeTies:
		return false
	case f.Mode == plan.FrameRows:
		return true
	case c.Func == plan.OverAggregate:
		return false
	case allPeers || f.Start.Kind == plan.UnboundedPreceding && f.End.Kind == plan.UnboundedFollowing:
		f.Mode, f.Start = plan.FrameRows, plan.Bound{Kind: plan.UnboundedPreceding}
		f.End = plan.Bound{Kind: plan.UnboundedFollowing}
		return true
	}
	return c.Func == plan.OverFirst && !c.IgnoreNulls && *f == plan.Frame{
		End: plan.Bound{Kind: plan.CurrentRow},
	}
}

// windowCalls returns the calls of n adapted to an ordered input, which of them need the input
// order as additional sort keys, and whether the order affects any call.
func (r *resolver) windowCalls(n *plan.Over, in orderedNode) (
	calls []plan.OverCall, byRow []bool, affected bool,
) {
	calls, byRow = slices.Clone(n.Calls), make([]bool, len(n.Calls))
	if r.settled[n] {
		return calls, byRow, false
	}
	breaksTies := len(in.keys) > 0 && (len(n.Keys) == 0 || in.strength == stated)
	var lists []*plan.AggCall
	for i := range calls {
		c := &calls[i]
		if c.Func == plan.OverAggregate && isList(c.Call) {
			lists = append(lists, &c.Call)
		}
		byRow[i] = breaksTies && sequential(c, len(n.Keys) == 0)
	}
	return calls, byRow, r.orderLists(lists, in) || slices.Contains(byRow, true)
}

func (r *resolver) windowsSeeOrder(n *plan.Over) bool {
	_, _, affected := r.windowCalls(n, r.ordered(n.Input))
	return affected
}

// over resolves a window node. It splits the node in two if only some of its calls use the input
// order as sort keys.
func (r *resolver) over(n *plan.Over) orderedNode {
	out := r.ordered(n.Input)
	calls, byRow, _ := r.windowCalls(n, out)
	width, next := plan.Width(n.Input), plan.Width(out.node)
	cols := span(0, width+len(calls))
	for _, withTies := range []bool{false, true} {
		o := &plan.Over{Input: out.node, PartitionBy: n.PartitionBy, Keys: n.Keys}
		if withTies {
			o.Keys = breakTies(n.Keys, out.keys)
		}
		for i, c := range calls {
			if byRow[i] == withTies {
				o.Calls, o.Names = append(o.Calls, c), append(o.Names, n.Names[i])
				cols[width+i] = next
				next++
			}
		}
		if len(o.Calls) > 0 {
			out.node = o
		}
	}
	if r.sorts(n) && !r.sorts(n.Input) { // of several windows, PostgreSQL sorts by the first last
		out.keys = concatKeys(ascending(n.PartitionBy), keysOf(n.Keys), out.keys)
	}
	if r.sorts(n) || slices.Contains(byRow, true) { // row_number() OVER () follows the result order
		out.strength = max(out.strength, incidental)
	}
	return out.arrange(cols)
}

// sorts reports whether n is a window node with PARTITION BY or ORDER BY, or is stacked directly on
// such a node.
func (r *resolver) sorts(n plan.Node) bool {
	if p, ok := n.(*plan.Project); ok && r.settled[n] {
		return r.sorts(p.Input)
	}
	o, ok := n.(*plan.Over)
	return ok && (len(o.PartitionBy)+len(o.Keys) > 0 || r.sorts(o.Input))
}
