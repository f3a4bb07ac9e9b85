package oracle

import (
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
	"weir/stream/value"
)

// runningAggregate is an aggregate over a frame. The next row reuses it if its own frame is the
// same, or only ends later.
type runningAggregate struct {
	start, size int // of the frame
	result      value.Datum
	err         *value.Error

	count int64
	sum   aggregates.ExactSum
	rows  []Row // those that can still affect a function other than count, sum and avg
}

// aggregate computes a call over a frame that starts at a position.
func (p *partition) aggregate(call, start int, frame []int) (value.Datum, *value.Error) {
	c, r := p.n.Calls[call], p.running[call]
	if r == nil || r.start != start || r.size > len(frame) || c.Frame.Exclude != plan.ExcludeNone {
		r = &runningAggregate{start: start}
		p.running[call] = r
	} else if r.size == len(frame) {
		return r.result, r.err
	}
	var added []Row
	for _, k := range frame[r.size:] {
		added = append(added, Row{p.rows[k], 1})
	}
	r.size = len(frame)
	r.result, r.err = p.extend(r, c.Call, taking(c.Call, added))
	return r.result, r.err
}

// extend adds rows to an aggregate, and returns its new result.
func (p *partition) extend(
	r *runningAggregate, c plan.AggCall, added []Row,
) (value.Datum, *value.Error) {
	switch r.count += int64(len(added)); {
	case c.Distinct || r.count == 0:
	case c.Func == aggregates.Count || c.Func == aggregates.CountStar:
		return value.NewInt8(r.count), nil
	case c.Func == aggregates.Sum || c.Func == aggregates.Avg:
		for _, a := range added {
			r.sum.Add(aggregates.Input{Arg: a.Vals[c.Arg], Weight: 1})
		}
		call := aggregates.Call{Type: c.Type, Wide: c.Wide, Arg: p.in[c.Arg].Type}
		return r.sum.Result(call, c.Func == aggregates.Avg)
	case len(r.rows) > 2 && (c.Func == aggregates.Min || c.Func == aggregates.Max):
		sorted := sortedBytewise(nil, []int{c.Arg}, r.rows)
		r.rows = []Row{sorted[0], sorted[len(sorted)-1]}
	}
	r.rows = append(r.rows, added...)
	return fold(c, p.in, r.rows, p.limits)
}
