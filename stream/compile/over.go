package compile

import (
	"fmt"
	"slices"

	"weir/stream/operator/group"
	"weir/stream/operator/windowfunc"
	"weir/stream/plan"
)

func (c *compiler) over(op int, n *plan.Over) (built, error) {
	in, err := c.node(n.Input)
	if err != nil {
		return in, err
	}
	order, freed := ordering(in, n, n.PartitionBy, n.Keys)
	spec := windowfunc.OverSpec{Order: order, Freed: freed, Timed: -1}
	spec.Late = plan.BelowWatermark(n.Input)
	spec.KeepsRows = plan.BelowWatermark(n) || plan.RetractsBelowWatermark(n.Input) ||
		spec.Late && slices.ContainsFunc(n.Calls, plan.OverCall.NeedsAllRows)
	timed := make([]bool, len(in.types)+len(n.Calls))
	for _, p := range n.PartitionBy {
		timed[p] = in.timed[p]
	}
	if t := n.LooksBack(); t >= 0 && in.timed[t] {
		spec.Timed, timed[t] = t, true
	}
	for i, call := range n.Calls {
		oc, err := overCall(n, call)
		if err != nil {
			return in, err
		}
		oc.Name = n.Names[i]
		oc.Agg.Name = n.Names[i]
		spec.Calls = append(spec.Calls, oc)
	}
	o := windowfunc.NewOver(op, spec)
	if o == nil {
		return in, &Unsupported{"this aggregate function is not supported with OVER"}
	}
	return c.add(o, 0, timed, in.at), nil
}

func overCall(n *plan.Over, call plan.OverCall) (windowfunc.OverCall, error) {
	out := windowfunc.OverCall{
		Func: windowfunc.OverFunc(call.Func), Args: call.Args, Type: call.Type,
		IgnoreNulls: call.IgnoreNulls, Frame: call.Frame,
	}
	out.Shift, out.Shifts = n.Shift(call)
	if call.Func != plan.OverAggregate {
		return out, nil
	}
	a := call.Call
	if a.Distinct {
		return out, &Unsupported{fmt.Sprintf("DISTINCT in %s is not supported with OVER", a.Func)}
	}
	out.Agg = group.Call{Call: AggCall(a)}
	return out, nil
}
