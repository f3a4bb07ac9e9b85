package compile

import (
	"weir/stream/agg"
	"weir/stream/operator/group"
	"weir/stream/plan"
)

func (c *compiler) aggregate(op int, n *plan.Aggregate) (built, error) {
	if out, ok, err := c.sessionGroups(n); ok || err != nil {
		return out, err
	}
	in, err := c.node(n.Input)
	if err != nil {
		return in, err
	}
	timed := make([]bool, len(n.GroupBy)+len(n.Calls))
	first := -1
	for i, g := range n.GroupBy {
		timed[i] = in.timed[g]
		if timed[i] && first < 0 {
			first = i
		}
	}
	calls := make([]group.Call, len(n.Calls))
	for i, call := range n.Calls {
		calls[i] = group.Call{Call: AggCall(call), Name: n.Names[len(n.GroupBy)+i]}
	}
	appendOnly := c.plain(n.Input) || plan.Derive(n.Input).AppendOnly
	a := group.NewAggregate(op, in.types, n.GroupBy, first, appendOnly, calls)
	if n.Partial && c.frontier != nil {
		a.SplitClosedGroups(c.frontier.op)
	} else if plan.BelowWatermark(n) {
		a.KeepGroups()
	}
	return c.add(a, 0, timed, in.at), nil
}

// AggCall is a call of a plan as the aggregate functions know it.
func AggCall(c plan.AggCall) agg.Call {
	out := agg.Call{
		Func: c.Func, Arg: c.Arg, Extra: c.Extra, Filter: c.Filter,
		Distinct: c.Distinct, Type: c.Type, Wide: c.Wide,
	}
	for _, k := range c.OrderBy {
		out.OrderBy = append(out.OrderBy, agg.Key(k))
	}
	return out
}
