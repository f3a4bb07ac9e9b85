package bind

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/plan"
)

// sources traces the watermark of a column down to the streams that hold it back, through the
// stored plans of views. Where it cannot, it omits a stream, so the result is an upper bound.
func (p *frontierPlanner) sources(out []plan.Source, n plan.Node, by closeKey) []plan.Source {
	if by.bucket == nil {
		return out
	}
	p.a.b.PayExpr(by.bucket)
	shifted := func(in plan.Node, col int, micros int64) []plan.Source {
		return p.sources(out, in, by.through(col, p.a.plus(closesBy(in, col).bucket, micros)))
	}
	switch n := n.(type) {
	case *plan.Scan:
		return p.scanSources(out, n, by)
	case *plan.Admit:
		if n.TimeCol < 0 {
			return p.sources(out, n.OnTime, by)
		}
		return shifted(n.OnTime, n.TimeCol, -n.Micros)
	case *plan.LateInput:
		return shifted(n.OnTime, n.TimeCol, -n.Micros)
	case *plan.Lateness:
		return shifted(n.OnTime, n.TimeCol, -n.Micros)
	case *plan.EmitOnClose, *plan.Frontier, *plan.DropClosed, *plan.Retract:
		return p.sources(out, n.Children()[0], by)
	case *plan.Session:
		// Only the watermark of window_end follows from that of the stream. The others wait for the
		// oldest open session.
		switch {
		case by.col == plan.Width(n)-1:
			return shifted(n.Input, n.TimeCol, 1)
		case slices.Contains(n.PartitionBy, by.col):
			return p.sources(out, n.Input, by)
		}
		return shifted(n.Input, n.TimeCol, 0)
	}
	kids := n.Children()
	for i, below := range p.a.inputs(n, by) {
		out = p.sources(out, kids[i], below)
	}
	return out
}

func (p *frontierPlanner) scanSources(out []plan.Source, s *plan.Scan, by closeKey) []plan.Source {
	b, col := p.a.b, s.Columns[by.col]
	if view := b.scannedView(s); view != nil {
		return p.sources(out, b.decode(view.Plan), closeKey{col, by.bucket})
	}
	late := b.lateOf(s)
	if late == nil {
		return out
	}
	k := slices.IndexFunc(b.catalog.ByID(late.Of).Watermarks, func(w catalog.Watermark) bool {
		return w.Column == col
	})
	if k < 0 {
		return out
	}
	return append(out, plan.Source{
		Late: late.ID, Watermark: k, Type: s.Fields[by.col].Type, First: by.bucket,
	})
}
