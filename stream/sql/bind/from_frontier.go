package bind

import (
	"math"
	"slices"
	"strings"

	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/times"
	"weir/stream/plan"
	"weir/stream/value"
)

const sessionsHint = "A late row that misses a closed session would also miss those results. " +
	"Omit EMIT ON WINDOW CLOSE to count every row. Or set allowed_lateness, beyond which rows are " +
	"left out, or emit the sessions in a view of their own, and read them as they were emitted."

// admitLateRows changes the rewritten plan of a view so that a late row or a correction is left
// out only of results that had closed when it arrived. In general that takes a plan.Frontier. If
// the watermark of a row's own stream decides for all its results, admitAtSources gives a cheaper
// plan.
func (b *binder) admitLateRows(n plan.Node) (plan.Node, error) {
	simple, err := b.admitAtSources(n)
	if err != nil || b.rules.Has(legacy.LateRowsMissOpenResults) || !b.excludesLateRows() {
		return simple, err
	}
	p := &frontierPlanner{a: &admission{b: b}}
	emits := 0
	plan.Walk(n, func(n plan.Node) {
		if _, ok := n.(*plan.EmitOnClose); ok {
			emits++
		}
	})
	var out plan.Node
	switch {
	case emits == 1:
		out = p.above(n, closeKey{})
	case !b.raw.Clauses.EmitOnClose:
		out = &plan.Frontier{Input: p.temporalJoins(n)}
	}
	if p.a.err != nil || out == nil {
		return simple, p.a.err
	}
	if p.outlastsSessions && b.lateness == 0 && !b.rules.Has(legacy.SessionsCloseBeforeTheirResults) {
		return nil, b.unsupported(b.raw.Clauses.EmitAt,
			"closing results that can stay open after their sessions have closed is", sessionsHint)
	}
	if view := (&sourceTracer{a: p.a}).setSources(out); view != nil {
		return nil, b.unsupported(b.raw.Clauses.EmitAt, "closing results by a stream and by this time "+
			"of materialized view "+txt.Quote(view.Name)+" is", laggingHint)
	}
	if p.a.err != nil || p.decidedAtSource(out, simple) {
		return simple, p.a.err
	}
	logical := b.logical
	err = b.checkPlan(out)
	b.logical = logical
	b.PayCompile(out)
	b.noticeKeptRows(out)
	if p.outlastsSessions && b.rules.Has(legacy.SessionsCloseBeforeTheirResults) {
		b.noticeEarlySessions()
	}
	return out, err
}

// noticeKeptRows gives a notice if only allowed_lateness would let a view free its rows.
func (b *binder) noticeKeptRows(n plan.Node) {
	keeps := false
	plan.Walk(n, func(n plan.Node) {
		switch n := n.(type) {
		case *plan.Join, *plan.TopN, *plan.SetOp:
			keeps = keeps || plan.BelowWatermark(n)
		case *plan.Aggregate:
			keeps = keeps || plan.BelowWatermark(n) && !n.Partial
		case *plan.Asof:
			keeps = keeps || plan.BelowWatermark(n) && plan.BelowWatermark(n.Right)
		case *plan.Over:
			keeps = keeps || plan.BelowWatermark(n)
			keeps = keeps || plan.BelowWatermark(n.Input) && !plan.RetractsBelowWatermark(n.Input) &&
				slices.ContainsFunc(n.Calls, func(c plan.OverCall) bool {
					return c.NeedsAllRows() && (c.Func == plan.OverDenseRank || c.Call.Func.Def().Forecast)
				})
		}
	})
	if keeps {
		b.notice("01000", "the view keeps all rows in its state, because a late row of any age can "+
			"change later results", "Set allowed_lateness to free them. Later rows are then left out.")
	}
}

// frontierPlanner holds the state of one admitLateRows pass.
type frontierPlanner struct {
	a *admission
	// overlaps counts the overlapping windows that results close by. spreads is set if any other
	// operator gives a row several results that close at different times.
	overlaps int
	spreads  bool
	// fillsGaps is set between the node that fills gaps and the Over that finds them.
	fillsGaps bool
	// outlastsSessions is set if a result above sessions can be open after a row has closed below it.
	outlastsSessions bool
}

// influence bounds the results that a row can affect; see plan.LateInput.
type influence struct {
	first, last closeKey
	lasting     bool
	through     int
}

// decidedAtSource reports whether the plan simple, from admitAtSources, has the same results as n.
func (p *frontierPlanner) decidedAtSource(n, simple plan.Node) bool {
	inputs := slices.DeleteFunc(plan.LateInputs(n), func(in *plan.LateInput) bool {
		return in.Late == nil
	})
	perWindow := p.overlaps == 1
	plan.Walk(simple, func(n plan.Node) {
		if admit, ok := n.(*plan.Admit); ok && admit.Earliest == nil {
			perWindow = false
		}
	})
	derived := slices.ContainsFunc(plan.LateInputs(n), func(in *plan.LateInput) bool {
		return in.Sources != nil
	})
	return !slices.ContainsFunc(inputs, func(in *plan.LateInput) bool {
		return derived || p.spreads || in.Lasting || p.overlaps > 0 && !perWindow ||
			in.Relation() != inputs[0].Relation() || in.Watermark != inputs[0].Watermark ||
			!p.a.b.equal(in.First, inputs[0].First)
	})
}

// above rebuilds the part of a plan above the nodes that close results. These are the lowest
// sessions, or else EMIT ON WINDOW CLOSE. It returns nil if n has no such node that it can rebuild.
func (p *frontierPlanner) above(n plan.Node, by closeKey) plan.Node {
	old, below := n.Children(), p.a.inputs(n, by)
	kids := make([]plan.Node, len(old))
	if f, ok := n.(*plan.Flatten); ok && strings.HasPrefix(string(f.Calls[0].Fn), times.GapFill+"(") {
		p.fillsGaps = true
	}
	for i := range kids {
		kids[i] = p.above(old[i], below[i])
	}
	e, emits := n.(*plan.EmitOnClose)
	if slices.ContainsFunc(kids, func(kid plan.Node) bool { return kid != nil }) {
		for i, kid := range kids {
			if kid == nil {
				kids[i] = p.a.visit(old[i], below[i])
				p.outlastsSessions = p.outlastsSessions || by.bucket != nil && admitsLateRows(kids[i])
			}
		}
		p.outlastsSessions = p.outlastsSessions || by.bucket != nil && combinesTimes(n, by.col)
		if emits {
			kids[0] = &plan.Frontier{Input: kids[0], Prompt: perSession(kids[0], e.WindowEnd, nil)}
		}
		return n.With(kids)
	}
	s, sessions := n.(*plan.Session)
	if !emits && (!sessions || by.bucket == nil || slices.Contains(s.PartitionBy, by.col)) {
		return nil
	}
	key := below[0]
	in := p.below(old[0], influence{first: key, last: key})
	switch {
	case in == nil:
		return nil
	case emits:
		if d, ok := in.(*plan.DropClosed); !ok || d.Col != key.col {
			in = &plan.DropClosed{Input: in, Col: key.col, Last: key.bucket}
		}
		return n.With([]plan.Node{&plan.Frontier{Input: in}})
	}
	out := *s
	p.outlastsSessions = p.outlastsSessions || rounds(by.bucket)
	out.Input, out.AtFrontier, p.spreads = in, true, true
	out.FullReach = p.a.b.lateness == 0 && !p.a.b.rules.Has(legacy.LateRowsMissOpenSessions)
	return &out
}

// combinesTimes reports whether a result of n can depend on rows that have an earlier time in col.
func combinesTimes(n plan.Node, col int) bool {
	switch n := n.(type) {
	case *plan.Over:
		return !slices.Contains(n.PartitionBy, col)
	case *plan.TopN:
		return !slices.Contains(n.PartitionBy, col)
	case *plan.Session:
		return !slices.Contains(n.PartitionBy, col)
	case *plan.Join:
		return n.Band != nil && !slices.Contains(n.LeftKeys, col) &&
			!slices.Contains(n.RightKeys, col-plan.Width(n.Left))
	case *plan.Asof:
		return hasSessions(n.Right)
	}
	return false
}

func hasSessions(n plan.Node) (found bool) {
	plan.Walk(n, func(n plan.Node) {
		_, ok := n.(*plan.Session)
		found = found || ok
	})
	return found
}

func admitsLateRows(n plan.Node) (found bool) {
	plan.Walk(n, func(n plan.Node) { found = found || plan.AdmitsLateRows(n) })
	return found
}

// rounds reports whether a function of a time does more than add a constant.
func rounds(bucket expr.Expr) (found bool) {
	expr.Walk(bucket, func(e expr.Expr) bool {
		if c, ok := e.(*expr.Call); ok {
			name, _, _ := strings.Cut(string(c.WithoutSettings().Fn), "(")
			found = found || name != "add" && name != "sub"
		}
		return true
	})
	return found
}

// temporalJoins rebuilds a plan without EMIT ON WINDOW CLOSE. The allowed lateness closes the rows
// of a temporal join, but a version of any age still counts for those that are open.
func (p *frontierPlanner) temporalJoins(n plan.Node) plan.Node {
	switch n := n.(type) {
	case *plan.Recursive:
		return p.a.visit(n, closeKey{})
	case *plan.Asof:
		key := closesBy(n, n.LeftTime)
		if p.a.b.PayPlan(n); plan.Derive(n).Frozen[key.col] {
			out := p.below(n, influence{first: key, last: key})
			lasting := func(in *plan.LateInput) bool { return in.Lasting }
			if out != nil && slices.ContainsFunc(plan.LateInputs(out), lasting) {
				return out
			}
		}
	}
	if admit := p.a.source(n, closeKey{}); admit != nil {
		return admit
	}
	kids := slices.Clone(n.Children())
	for i := range kids {
		kids[i] = p.temporalJoins(kids[i])
	}
	return n.With(kids)
}

// perSession reports whether a column is the end of sessions that close at the frontier, and each
// result is computed from one session. groups has the columns of n by which rows are grouped above
// it, and is nil if they are not.
func perSession(n plan.Node, col int, groups []int) bool {
	switch n := n.(type) {
	case *plan.Session:
		ungrouped := func(c int) bool { return groups != nil && !slices.Contains(groups, c) }
		return n.AtFrontier && col == plan.Width(n)-1 && !slices.ContainsFunc(n.PartitionBy, ungrouped)
	case *plan.UnionAll:
		return groups == nil && !slices.ContainsFunc(n.Inputs, func(in plan.Node) bool {
			return !perSession(in, col, nil)
		})
	case *plan.Aggregate:
		if groups == nil {
			for i := range n.GroupBy {
				groups = append(groups, i)
			}
		}
	case *plan.Filter, *plan.Project:
	default:
		return false
	}
	groups = slices.Clone(groups)
	for i, g := range groups {
		if groups[i] = -1; g >= 0 {
			if in, at := plan.ColumnBelow(n, g); in != nil {
				groups[i] = at
			}
		}
	}
	in, at := plan.ColumnBelow(n, col)
	return in != nil && perSession(in, at, groups)
}

// below rebuilds a plan below a node that closes results. It returns nil if it cannot trace the
// time of the results to every input.
func (p *frontierPlanner) below(n plan.Node, of influence) plan.Node {
	if of.first.bucket == nil || of.last.bucket == nil {
		return nil
	}
	p.a.b.PayExpr(of.first.bucket, of.last.bucket)
	p.a.b.PayPlan(n)
	if _, lateness := n.(*plan.Lateness); lateness || filtersScan(n) {
		return p.input(n, of)
	}
	kids := slices.Clone(n.Children())
	inputs, drops := p.influences(n, of)
	_, session := n.(*plan.Session)
	for i := range kids {
		switch {
		case plan.IsLinear(n):
			inputs[i].lasting, inputs[i].through = of.lasting, of.through
		case of.lasting && !session && p.a.b.lateness == 0:
			// n then cannot free its state, so allowed_lateness is the way to opt out.
			inputs[i].lasting, inputs[i].through = true, of.through+1
		}
		if kids[i] = p.below(kids[i], inputs[i]); kids[i] == nil {
			return nil
		}
	}
	if len(kids) == 0 || drops && !invertible(n, of.last) {
		return nil
	}
	if n = n.With(kids); drops && !plan.BelowWatermark(n) {
		return &plan.DropClosed{Input: p.withPartialGroups(n), Col: of.last.col, Last: of.last.bucket}
	}
	return n
}

// invertible reports whether a search among timestamps finds the least argument of a key's bucket.
func invertible(n plan.Node, by closeKey) bool {
	_, plain := by.bucket.(expr.Column)
	return plain || isTime(n.Schema()[by.col].Type)
}

// influences returns the influence of the rows of each input of n, given that of its own rows.
// drops is set if a change to an input can affect rows of n that have different times.
func (p *frontierPlanner) influences(n plan.Node, of influence) (out []influence, drops bool) {
	first, last := p.a.inputs(n, of.first), p.a.inputs(n, of.last)
	for i := range first {
		out = append(out, influence{first: first[i], last: last[i]})
	}
	col := of.first.col
	switch n := n.(type) {
	case *plan.Window:
		if width := plan.Width(n.Input); col >= width && n.SlideMicros != n.SizeMicros {
			out[0].last = of.last.through(n.TimeCol, p.lastWindow(n, col > width))
			p.overlaps++
			// An Admit node would close each window at its own end, and not with the outer result.
			_, own := of.first.bucket.(expr.Column)
			p.spreads = p.spreads || !own
		}
	case *plan.Session:
		if out[0], p.spreads = (influence{first: of.first, last: of.last}), true; !slices.Contains(
			n.PartitionBy, col) {
			out[0] = influence{}
		}
	case *plan.Asof:
		out[1].lasting = true
		return out, true
	case *plan.Join:
		return out, p.acrossBand(n, of.last, out)
	case *plan.TopN:
		out[0].lasting = !slices.Contains(n.PartitionBy, col)
		return out, out[0].lasting
	case *plan.Over:
		if !slices.Contains(n.PartitionBy, col) && out[0].last.bucket != nil {
			p.lookingBack(n, &out[0])
			// A late group cannot be emitted, and as a neighbour it would hide the gap before it.
			out[0].lasting, p.fillsGaps = out[0].lasting && !p.fillsGaps, false
			return out, true
		}
	}
	return out, false
}

// lastWindow returns the start or end of the last window that contains a time, or a later bound, as
// a function of that time.
func (p *frontierPlanner) lastWindow(w *plan.Window, end bool) expr.Expr {
	start, size := ColumnAt(0, w.Input.Schema()[w.TimeCol].Type), w.SizeMicros
	switch {
	case w.Calendar != nil: // months have up to 31 days, and a clock change can add a day
		size += min(2*size, size/16+26*3600*1_000_000)
	case w.Kind == plan.Cumulate:
		start = p.a.roundDown(w, size)
	default:
		start = p.a.roundDown(w, w.SlideMicros)
	}
	if end {
		return p.a.plus(start, size)
	}
	return start
}

// acrossBand corrects the influence of the other side of a join if results close by a column of
// its band, and reports whether they do.
func (p *frontierPlanner) acrossBand(n *plan.Join, last closeKey, sides []influence) bool {
	other, col, keys := 1, last.col, n.LeftKeys
	if width := plan.Width(n.Left); col >= width {
		other, col, keys = 0, col-width, n.RightKeys
	}
	if n.Band == nil || slices.Contains(keys, col) || sides[other].first.bucket == nil {
		return false
	}
	band := *n.Band
	switch {
	case n.Left.Schema()[band.Left].Type.Kind != n.Right.Schema()[band.Right].Type.Kind:
		sides[other] = influence{}
	case band.Low == plan.NoLow || band.High == plan.NoHigh:
		// The join keeps all rows of that side, unless a key has a watermark.
		frozen := plan.Derive(n).Frozen
		sides[other].lasting = !slices.ContainsFunc(n.LeftKeys, func(k int) bool { return frozen[k] })
	default:
		mirrored := *n
		band.Low, band.High, mirrored.Band = band.High, band.Low, &band
		sides[other].last = p.a.inputs(&mirrored, last)[other]
		p.spreads = true
	}
	return true
}

// lookingBack corrects the influence of the input of window functions whose results close by the
// time that orders their rows.
func (p *frontierPlanner) lookingBack(n *plan.Over, in *influence) {
	t := n.Input.Schema()[in.last.col].Type
	var span int64
	var unbounded bool
	for _, c := range n.Calls {
		start := c.Frame.Start
		framed := c.Func == plan.OverAggregate || c.Func >= plan.OverFirst
		switch micros, fits := start.Offset.V.Span().Int64(); {
		case !framed || start.Kind == plan.UnboundedPreceding:
			unbounded = true
		case c.Frame.Mode == plan.FrameRange && start.Kind != plan.Preceding:
		case c.Frame.Mode == plan.FrameRange && isTime(t) && start.Offset.Kind == value.Interval &&
			start.Offset.V.Months == 0 && fits && micros < math.MaxInt64/4:
			span = max(span, micros)
		default:
			unbounded = true
		}
	}
	in.last = in.last.through(in.last.col, p.a.plus(ColumnAt(0, t), span))
	// As with joins, allowed_lateness opts out of keeping all rows, unless corrections require that.
	in.lasting = unbounded && (p.a.b.lateness == 0 || plan.ReadsRetractable(n) ||
		!slices.ContainsFunc(n.Calls, plan.OverCall.NeedsAllRows))
	p.spreads = p.spreads || span > 0
}

// input returns the LateInput that replaces n, which reads one relation, or nil.
func (p *frontierPlanner) input(n plan.Node, of influence) plan.Node {
	out := &plan.LateInput{
		OnTime: n, TimeCol: of.first.col, First: of.first.bucket, Last: of.last.bucket,
	}
	if !plan.Derive(n).Frozen[out.TimeCol] || !invertible(n, of.last) {
		return nil
	}
	admit := p.a.source(n, of.first)
	if admit == nil {
		return out
	}
	out.OnTime, out.Micros = admit.OnTime, admit.Micros
	out.Lasting, out.Through = of.lasting, of.through
	var corrected bool
	out.Late = withArrival(admit.Late, func(s *plan.Scan) plan.Node {
		late := p.a.b.catalog.ByID(s.Relation)
		offset, rows := s.Columns[len(s.Columns)-1], *s
		out.Watermark = s.Columns[len(s.Columns)-2] - offset - p.a.b.catalog.ByID(late.Of).HiddenWidth()
		rows.Columns = append(slices.Clip(s.Columns), offset-catalog.HiddenOffset+catalog.HiddenHeight)
		rows.Fields = append(slices.Clip(s.Fields), plan.Field{
			Name: catalog.HiddenNames[catalog.HiddenHeight], Type: catalog.HiddenTypes[catalog.HiddenHeight],
		})
		rows.AppendOnly, corrected = true, s.Retractable()
		return &rows
	})
	if corrected {
		out.Retracted = withArrival(admit.Late, func(s *plan.Scan) plan.Node {
			return p.a.b.retractedRows(s, catalog.CorrectedHeight, catalog.CorrectedTx)
		})
	}
	return out
}

// withArrival replaces the scan in a plan from lateRows with a node that has more columns, and
// passes those through to the result.
func withArrival(n plan.Node, replace func(*plan.Scan) plan.Node) plan.Node {
	if s, ok := n.(*plan.Scan); ok {
		return replace(s)
	}
	old := n.Children()[0]
	in := withArrival(old, replace)
	p, ok := n.(*plan.Project)
	if !ok {
		return n.With([]plan.Node{in})
	}
	out := &plan.Project{Input: in, Exprs: slices.Clone(p.Exprs), Names: slices.Clone(p.Names)}
	for i, f := range in.Schema()[plan.Width(old):] {
		out.Exprs = append(out.Exprs, ColumnAt(plan.Width(old)+i, f.Type))
		out.Names = append(out.Names, f.Name)
	}
	return out
}
