package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// closeKey identifies the column of a node whose watermark determines when a view emits rows. Only
// the value of bucket, applied to that watermark, matters. The zero value means that there is no
// such column.
type closeKey struct {
	col    int
	bucket expr.Expr // a non-decreasing function of one column, which represents col
}

// closesBy returns the closeKey for a column whose watermark applies unchanged.
func closesBy(n plan.Node, col int) closeKey {
	return closeKey{col, ColumnAt(0, n.Schema()[col].Type)}
}

// through traces the key down to input column col, given that the key's column is the function f of
// col.
func (c closeKey) through(col int, f expr.Expr) closeKey {
	return closeKey{col, expr.Substitute(c.bucket, []expr.Expr{f})}
}

// admitLateRows changes the rewritten plan of a view so that it accepts late rows whose windows are
// still open, and counts the others. It traces the column that EMIT ON WINDOW CLOSE uses down to
// each stream, composes the functions along the way, and puts a plan.Admit node over the scan. The
// rewrite rules never see that node, because a view that contains one is not inlined into another.
func (b *binder) admitLateRows(n plan.Node) (plan.Node, error) {
	if b.rules.Has(legacy.LateByOwnWatermark) || !b.excludesLateRows() {
		return n, nil
	}
	a := &admission{b: b}
	if n = a.visit(n, closeKey{}); a.err != nil {
		return nil, a.err
	}
	logical := b.logical
	err := b.checkPlan(n)
	b.logical = logical
	b.PayCompile(n)
	return n, err
}

// admission holds the state of one admitLateRows pass, including its error.
type admission struct {
	b   *binder
	err error
}

func (a *admission) visit(n plan.Node, by closeKey) plan.Node {
	if by.bucket != nil {
		a.b.PayExpr(by.bucket)
	}
	if admit := a.source(n, by); admit != nil {
		return admit
	}
	if out := a.overlapping(n, by); out != nil {
		return out
	}
	if s, ok := n.(*plan.Session); ok && by.bucket != nil {
		if out := a.session(s); out != nil {
			return out
		}
	}
	kids := slices.Clone(n.Children())
	for i, below := range a.inputs(n, by) {
		kids[i] = a.visit(kids[i], below)
	}
	return n.With(kids)
}

// session gives a session the late rows of its input, since only its state can tell whether a row's
// session is open. It returns nil unless the input is one append-only stream, and time is the only
// watermark that the session depends on.
func (a *admission) session(s *plan.Session) plan.Node {
	in := plan.Derive(s.Input)
	marked := func(col int) bool { return in.Frozen[col] }
	if !in.AppendOnly || !marked(s.TimeCol) || slices.ContainsFunc(s.PartitionBy, marked) {
		return nil
	}
	out := *s
	if out.Late = a.lateRows(s.Input, s.TimeCol, false); out.Late == nil {
		return nil
	}
	return &out
}

// inputs returns, for each input of n, the column from which the watermark of by is derived.
func (a *admission) inputs(n plan.Node, by closeKey) []closeKey {
	kids := n.Children()
	out := make([]closeKey, len(kids))
	if e, ok := n.(*plan.EmitOnClose); ok {
		out[0] = closesBy(e.Input, e.WindowEnd)
		return out
	}
	if by.bucket == nil {
		return out
	}
	switch n := n.(type) {
	case *plan.Filter, *plan.UnionAll, *plan.SetOp, *plan.Flatten, *plan.Over, *plan.TopN:
		for i := range out {
			if by.col < plan.Width(kids[i]) {
				out[i] = by
			}
		}
	case *plan.Project:
		if col := plan.Carries(n.Exprs[by.col]); col >= 0 {
			out[0] = by.through(col, expr.Remap(n.Exprs[by.col], func(int) int { return 0 }))
		}
	case *plan.Aggregate:
		if by.col < len(n.GroupBy) {
			out[0] = closeKey{n.GroupBy[by.col], by.bucket}
		}
	case *plan.Window:
		if width := plan.Width(n.Input); by.col < width {
			out[0] = by
		} else {
			out[0] = by.through(n.TimeCol, a.firstWindow(n, by.col > width))
		}
	case *plan.Session: // session bounds depend on other rows, so only the watermark is known
		out[0] = closesBy(n.Input, n.TimeCol)
	case *plan.Asof:
		if by.col == n.LeftTime {
			out[0], out[1] = by, a.partner(by, n.Right, n.RightTime, 0)
		}
	case *plan.Join:
		out[0], out[1] = a.joinInputs(n, by)
	}
	return out
}

// joinInputs traces a column into both sides of a join, through an equality key or the time bounds
// of a band join.
func (a *admission) joinInputs(n *plan.Join, by closeKey) (left, right closeKey) {
	band := n.Band
	if width := plan.Width(n.Left); by.col >= width {
		by.col -= width
		if k := slices.Index(n.RightKeys, by.col); k >= 0 {
			return a.partner(by, n.Left, n.LeftKeys[k], 0), by
		}
		if band != nil && band.Right == by.col && band.High != plan.NoHigh {
			left = a.partner(by, n.Left, band.Left, -band.High)
		}
		return left, by
	}
	if k := slices.Index(n.LeftKeys, by.col); k >= 0 {
		return by, a.partner(by, n.Right, n.RightKeys[k], 0)
	}
	if band != nil && band.Left == by.col && band.Low != plan.NoLow {
		right = a.partner(by, n.Right, band.Right, band.Low)
	}
	return by, right
}

// partner returns the closeKey for a column on the other side of a join whose watermark, plus
// shift, bounds that of by.
func (a *admission) partner(by closeKey, side plan.Node, col int, shift int64) closeKey {
	var want value.Type
	expr.Walk(by.bucket, func(e expr.Expr) bool {
		if c, ok := e.(expr.Column); ok {
			want = c.T
		}
		return true
	})
	key := closesBy(side, col)
	if key.bucket.Type().Kind != want.Kind {
		return key
	}
	return by.through(col, a.plus(key.bucket, shift))
}

// firstWindow returns the start or end of the first window that contains a time, as a function of
// that time.
func (a *admission) firstWindow(w *plan.Window, end bool) expr.Expr {
	switch {
	case end:
		return a.plus(a.roundDown(w, w.SlideMicros), w.SlideMicros)
	case w.Kind == plan.Cumulate:
		return a.roundDown(w, w.SizeMicros)
	}
	return a.plus(a.roundDown(w, w.SlideMicros), w.SlideMicros-w.SizeMicros)
}

// roundDown returns a function that rounds a time down to a multiple of step, counted from the
// offset of w.
func (a *admission) roundDown(w *plan.Window, step int64) expr.Expr {
	t := w.Input.Schema()[w.TimeCol].Type
	origin := expr.Const{D: value.NewInt(t.Kind, w.OffsetMicros), T: t}
	return a.call("date_bin", span(step), ColumnAt(0, t), origin)
}

func (a *admission) plus(e expr.Expr, micros int64) expr.Expr {
	if micros == 0 {
		return e
	}
	return a.call("+", e, span(micros))
}

func span(micros int64) expr.Expr {
	d := value.Datum{Kind: value.Interval, V: value.IntervalValue{Micros: micros}}
	return expr.Const{D: d, T: value.Of(value.Interval)}
}

// call applies a function or operator. On failure it records the error and returns an arbitrary
// expression.
func (a *admission) call(name string, args ...expr.Expr) expr.Expr {
	scalars := make([]scalar, len(args))
	for i, e := range args {
		scalars[i].expr = e
	}
	s, err := a.b.apply(0, name, scalars...)
	if err != nil {
		a.err = err
		return args[0]
	}
	return s.expr
}

// source returns the Admit node that replaces n if n reads the on-time rows of a stream, and nil
// otherwise. Filters stay directly above their scans, where the engine uses them to route rows.
func (a *admission) source(n plan.Node, by closeKey) *plan.Admit {
	out := &plan.Admit{OnTime: n, TimeCol: -1}
	if l, ok := n.(*plan.Lateness); ok {
		out.OnTime, out.TimeCol, out.Micros = l.OnTime, l.TimeCol, l.Micros
	} else if !filtersScan(n) {
		return nil
	}
	if by.bucket != nil && plan.Derive(out.OnTime).Frozen[by.col] {
		if _, plain := by.bucket.(expr.Column); !plain {
			out.Bucket = by.bucket
		}
		out.TimeCol = by.col
	}
	if out.Late = a.lateRows(out.OnTime, out.TimeCol, out.Micros > 0); out.Late == nil {
		return nil
	}
	return out
}

// failsOnRetractable reports whether n can fail on rows that may be retracted. A row and its
// retraction must then reach the same operator with the same columns, so that their errors cancel.
func failsOnRetractable(n plan.Node) bool {
	return slices.ContainsFunc(n.Scalars(), expr.CanFail) && plan.ReadsRetractable(n)
}

func filtersScan(n plan.Node) bool {
	if f, ok := n.(*plan.Filter); ok {
		return !failsOnRetractable(f) && filtersScan(f.Input)
	}
	_, ok := n.(*plan.Scan)
	return ok
}

// lateRows returns a plan that applies to a stream's late rows the same computation that n applies
// to its on-time rows, and appends the two columns that plan.Admit needs. If the query names the
// on-time relation explicitly, it gets no late rows unless the view has allowed_lateness, and the
// result is nil.
func (a *admission) lateRows(n plan.Node, col int, allowed bool) plan.Node {
	switch n := n.(type) {
	case *plan.Scan:
		if late := a.b.lateOf(n); late != nil && (n.Implied || allowed) {
			return lateScanOf(n, a.b.catalog.ByID(late.Of), late, col)
		}
	case *plan.Filter:
		if in := a.lateRows(n.Input, col, allowed); in != nil {
			return n.With([]plan.Node{in})
		}
	case *plan.Project:
		if c, ok := n.Exprs[col].(expr.Column); ok {
			if in := a.lateRows(n.Input, c.Index, allowed); in != nil {
				return withLateColumns(n, in)
			}
		}
	}
	return nil
}

// lateScanOf returns a scan of the late relation with the same columns and schema version as s,
// followed by the watermark and offset columns.
func lateScanOf(s *plan.Scan, stream, late *catalog.Relation, col int) plan.Node {
	width := 0
	for _, c := range stream.Columns {
		if c.Since <= s.Version {
			width++
		}
	}
	k := 0
	if col >= 0 {
		k = slices.IndexFunc(stream.Watermarks, func(w catalog.Watermark) bool {
			return w.Column == s.Columns[col]
		})
	}
	out := *s
	out.Relation, out.Name, out.Frozen, out.Key, out.Implied = late.ID, late.Name, nil, nil, false
	out.Columns, out.Fields = slices.Clone(s.Columns), slices.Clone(s.Fields)
	for _, hidden := range [...]int{stream.HiddenWidth() + k, catalog.HiddenOffset} {
		c := late.Columns[len(stream.Columns)+hidden]
		out.Columns = append(out.Columns, width+hidden)
		out.Fields = append(out.Fields, plan.Field{Name: c.Name, Type: c.Type})
	}
	return &out
}

// withLateColumns returns a copy of p over the input in, which also passes through the last two
// columns of in.
func withLateColumns(p *plan.Project, in plan.Node) *plan.Project {
	out := &plan.Project{
		Input: in, Exprs: slices.Clone(p.Exprs), Names: slices.Clone(p.Names), Hide: slices.Clone(p.Hide),
	}
	fields := in.Schema()
	for i := len(fields) - 2; i < len(fields); i++ {
		out.Exprs = append(out.Exprs, ColumnAt(i, fields[i].Type))
		if out.Names = append(out.Names, fields[i].Name); out.Hide != nil {
			out.Hide = append(out.Hide, false)
		}
	}
	return out
}
