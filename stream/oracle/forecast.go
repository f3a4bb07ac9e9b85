package oracle

import (
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
	"weir/stream/value"
)

// series computes ewma, holt_winters or anomaly for row i. They read the frame in the order of the
// partition, except that anomaly takes the current row last, whether the frame has it or not.
func (p *partition) series(c plan.OverCall, i int) (value.Datum, *value.Error) {
	scores := c.Call.Func == aggregates.Anomaly
	var frame []Row
	for k, end := p.bounds(c.Frame, i); k < end; k++ {
		if p.inFrame(c.Frame, i, k) && !(scores && k == i) {
			frame = append(frame, Row{p.rows[k], 1})
		}
	}
	if scores {
		current := taking(c.Call, []Row{{p.rows[i], 1}})
		if len(current) == 0 {
			return value.Datum{}, nil
		}
		frame = append(frame, current...)
	}
	var list []aggregates.Input
	for _, r := range taking(c.Call, frame) {
		g := aggregates.Input{Arg: r.Vals[c.Call.Arg], Weight: 1}
		if c.Call.Extra >= 0 {
			g.Extra = r.Vals[c.Call.Extra]
		}
		list = append(list, g)
	}
	if len(list) == 0 {
		return value.Datum{}, nil
	}
	return c.Call.Func.Def().Naive(aggregates.Call{Type: c.Type}, list)
}
