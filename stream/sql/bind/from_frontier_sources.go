package bind

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/statement"
)

const laggingHint = "The watermark of that time lags behind the streams, so late rows could miss " +
	"open results. Use the view's window_end, unless it has sessions over corrections, or do not " +
	"close the results."

// sourceTracer finds the plan.Source values of late inputs.
type sourceTracer struct {
	a *admission
	// replaced, if set, is the new definition of a view, whose plans are about to become next.
	replaced *catalog.Relation
	next     []plan.Node
	// lags is set once a trace has met a watermark that depends on more than those of its streams.
	lags bool
}

// setSources sets the sources of the late inputs of a plan, in place. It returns a view whose
// watermark they do not determine, if there is one and the plan has late changes to decide on.
func (p *sourceTracer) setSources(n plan.Node) (lagging *catalog.Relation) {
	late := false
	for _, in := range plan.LateInputs(n) {
		if in.Late != nil {
			late = true
			continue
		}
		p.lags = false
		if in.Sources = p.sources(nil, in.OnTime, closeKey{in.TimeCol, in.First}); p.lags {
			lagging = p.a.b.catalog.ByID(plan.Inputs(in.OnTime)[0])
		}
	}
	if !late {
		return nil
	}
	return lagging
}

// retraceReaders sets st.Retraced. The views above a replaced one are rebuilt from their stored
// plans, whose sources must follow the new query.
func (b *binder) retraceReaders(st *statement.CreateView, at int) error {
	if !st.Replaces || b.rules.Has(legacy.LateRowsMissOpenResults) {
		return nil
	}
	id := st.Relation.ID
	p := &sourceTracer{a: &admission{b: b}, replaced: st.Relation, next: []plan.Node{st.Plan}}
	if st.Cutover != nil { // both queries keep running
		p.next = append(p.next, b.decode(b.catalog.ByID(id).Plan))
	}
	late := func(in uint32) bool { return b.catalog.ByID(in).Kind == catalog.Late }
	st.Retraced = map[[sha256.Size]byte][]byte{}
	for _, r := range b.catalog.Dependents(id) {
		// A view without LongKeys is older than frontiers, and its plan may not decode.
		if r.Kind != catalog.View || !r.LongKeys() || !slices.ContainsFunc(r.Inputs, late) {
			continue
		}
		n := b.decode(r.Plan)
		if p.setSources(n) != nil {
			e := b.errorf(at, stateBadTable, "cannot change the watermark of view %q to one that lags "+
				"behind its streams while %s reads it", st.Relation.Name, b.catalog.Describe(r))
			e.Hint = "Create the new query under another name."
			return e
		}
		if code := plan.EncodeAs(r.PlanCodec, n); !bytes.Equal(code, r.Plan) {
			st.Retraced[r.PlanHash] = code
		}
	}
	return p.a.err
}

// sources traces the watermark of a column down to the streams that hold it back, through the
// stored plans of views. Where it cannot, it omits a stream, so the result is an upper bound.
func (p *sourceTracer) sources(out []plan.Source, n plan.Node, by closeKey) []plan.Source {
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
	case *plan.EmitOnClose:
		// A late input lowers its watermark to the first row of the last window that is open.
		w, _ := windowOf(n.Input, by.col)
		if w, ok := w.(*plan.Window); ok && by.col != n.WindowEnd && w.SlideMicros != w.SizeMicros {
			p.lags = p.lags || len(plan.LateInputs(w)) > 0
		}
		return p.sources(out, n.Input, by)
	case *plan.Frontier, *plan.DropClosed, *plan.Retract:
		return p.sources(out, n.Children()[0], by)
	case *plan.Session:
		// Only the watermark of window_end follows from that of the stream. The others wait for the
		// oldest open session, as does that one if a retraction can split a session.
		switch {
		case by.col == plan.Width(n)-1:
			p.lags = p.lags || n.AtFrontier && !plan.Derive(n.Input).AppendOnly
			return shifted(n.Input, n.TimeCol, 1)
		case slices.Contains(n.PartitionBy, by.col):
			return p.sources(out, n.Input, by)
		}
		p.lags = true
		return out
	}
	kids := n.Children()
	for i, below := range p.a.inputs(n, by) {
		out = p.sources(out, kids[i], below)
	}
	return out
}

func (p *sourceTracer) scanSources(out []plan.Source, s *plan.Scan, by closeKey) []plan.Source {
	b, col := p.a.b, s.Columns[by.col]
	view, plans := b.scannedView(s), p.next
	if p.replaced != nil && s.Relation == p.replaced.ID {
		view = p.replaced
	} else if view != nil {
		plans = []plan.Node{b.decode(view.Plan)}
	}
	if view != nil {
		if view.WasReshaped() {
			col = view.ColumnsAt(s.Version)[col]
		}
		if col < 0 {
			return out // the transaction has yet to replace the reader
		}
		for _, n := range plans {
			out = p.sources(out, n, closeKey{col, by.bucket})
		}
		return out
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
