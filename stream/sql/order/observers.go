package order

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
)

// This file has the nodes whose rows depend on the order of their input.

// numbers reports whether a projection below the root takes numbers from a sequence, and its input
// has an order in which to take them. Those of the root are taken after its Sort.
func (r *resolver) numbers(n *plan.Project) bool {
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

// cutsByOrder reports whether the order of its input decides which rows a TopN keeps.
func (r *resolver) cutsByOrder(n *plan.TopN) bool {
	if n.Kind != plan.RowNumber {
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

func (r *resolver) topN(n *plan.TopN) rows {
	in := r.ordered(n.Input)
	t := *n
	if t.Input = in.node; r.cutsByOrder(n) {
		t.Keys = then(n.Keys, in.keys)
	}
	own := span(0, plan.Width(n.Input))
	if n.Numbered {
		own = append(own, plan.Width(in.node))
	}
	out := rows{node: &t, keys: ascending(n.PartitionBy), strength: incidental, unique: true}
	if n.Kind != plan.RowNumber || n.Limit != 1 { // a partition can have several rows
		out.keys, out.unique = joined(out.keys, keysOf(n.Keys), in.keys), in.unique
		if out.strength = in.strength; len(n.Keys) > 0 {
			out.strength = stated
		}
	}
	return out.arranged(own)
}

// isList reports whether a call lists its rows, as array_agg does. With DISTINCT it sorts them.
func isList(c plan.AggCall) bool {
	f := c.Func.Def()
	return f.Family == aggregates.Ordered && f.SeesOrder && !c.Distinct
}

// orderLists gives list aggregates the order of their input, and reports whether that changed one.
// Several of them get the same total order, so that their elements stay aligned.
func (r *resolver) orderLists(lists []*plan.AggCall, in rows) (changed bool) {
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
			c.OrderBy, changed = then(c.OrderBy, ties), true
		}
	}
	return changed
}

func (r *resolver) aggregate(n *plan.Aggregate) plan.Node {
	a := *n
	a.Calls = slices.Clone(n.Calls)
	var lists []*plan.AggCall
	for i, c := range a.Calls {
		if isList(c) {
			lists = append(lists, &a.Calls[i])
		}
	}
	if len(lists) == 0 || !r.orderLists(lists, r.ordered(n.Input)) {
		return withInputs(n, r.plain)
	}
	a.Input = r.ordered(n.Input).node
	return &a
}

// sequential reports whether a call steps through the rows one by one, so that more sort keys only
// settle its ties. Other calls treat peers alike, and more keys would change who is a peer. It may
// restate the frame in ROWS.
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

// windowCalls returns the calls of a window for an ordered input, which of them need the order as
// further sort keys, and whether the order affects any call.
func (r *resolver) windowCalls(n *plan.Over, in rows) (
	calls []plan.OverCall, byRow []bool, affected bool,
) {
	calls, byRow = slices.Clone(n.Calls), make([]bool, len(n.Calls))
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

// over splits a window in two if only some of its calls take the order of the input as sort keys.
func (r *resolver) over(n *plan.Over) rows {
	out := r.ordered(n.Input)
	calls, byRow, _ := r.windowCalls(n, out)
	width, next := plan.Width(n.Input), plan.Width(out.node)
	own := span(0, width+len(calls))
	for _, withTies := range []bool{false, true} {
		o := &plan.Over{Input: out.node, PartitionBy: n.PartitionBy, Keys: n.Keys}
		if withTies {
			o.Keys = then(n.Keys, out.keys)
		}
		for i, c := range calls {
			if byRow[i] == withTies {
				o.Calls, o.Names = append(o.Calls, c), append(o.Names, n.Names[i])
				own[width+i] = next
				next++
			}
		}
		if len(o.Calls) > 0 {
			out.node = o
		}
	}
	if sorts(n) && !sorts(n.Input) { // of several windows, PostgreSQL sorts by the first one last
		out.keys = joined(ascending(n.PartitionBy), keysOf(n.Keys), out.keys)
	}
	if sorts(n) || slices.Contains(byRow, true) { // row_number() OVER () counts along the result
		out.strength = max(out.strength, incidental)
	}
	return out.arranged(own)
}

// sorts reports whether a node is a window with PARTITION BY or ORDER BY, or one right above such.
func sorts(n plan.Node) bool {
	o, ok := n.(*plan.Over)
	return ok && (len(o.PartitionBy)+len(o.Keys) > 0 || sorts(o.Input))
}
