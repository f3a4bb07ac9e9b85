package from

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// closing says how a column of a node decides when rows are emitted: only bucket of its watermark
// counts. The zero value means that no column decides.
type closing struct {
	col    int
	bucket expr.Expr // non-decreasing in its one column, which stands for col
}

// closesBy is a column whose watermark counts as it is.
func closesBy(n plan.Node, col int) closing {
	return closing{col, scope.ColumnAt(0, n.Schema()[col].Type)}
}

// through follows the column down to input column col, of which it is the function f.
func (c closing) through(col int, f expr.Expr) closing {
	return closing{col, expr.Substitute(c.bucket, []expr.Expr{f})}
}

// AdmitLateRows makes the rewritten plan of a view take the late rows whose windows are still open,
// and count the others. It follows the column that EMIT ON WINDOW CLOSE goes by down to each
// stream, composes the functions on the way, and puts a plan.Admit over the scan. Rewriting rules
// never see that node: a view that has one is not inlined into another.
func (b *Binder) AdmitLateRows(n plan.Node) (plan.Node, error) {
	if !b.Options.EventTime || !b.leavesLateOut() {
		return n, nil
	}
	a := &admission{Binder: b}
	if n = a.visit(n, closing{}); a.err != nil {
		return nil, a.err
	}
	logical := b.Logical
	err := b.Checked(n)
	b.Logical = logical
	b.PayCompile(n)
	return n, err
}

// admission is one pass of AdmitLateRows, with its first error.
type admission struct {
	*Binder
	err error
}

func (a *admission) visit(n plan.Node, by closing) plan.Node {
	if by.bucket != nil {
		a.PayExpr(by.bucket)
	}
	if admit := a.source(n, by); admit != nil {
		return admit
	}
	if out := a.overlapping(n, by); out != nil {
		return out
	}
	kids := slices.Clone(n.Children())
	for i, below := range a.inputs(n, by) {
		kids[i] = a.visit(kids[i], below)
	}
	return n.With(kids)
}

// inputs returns, for each input of a node, the column whose watermark makes that of by.
func (a *admission) inputs(n plan.Node, by closing) []closing {
	kids := n.Children()
	out := make([]closing, len(kids))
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
			out[0] = closing{n.GroupBy[by.col], by.bucket}
		}
	case *plan.Window:
		if width := plan.Width(n.Input); by.col < width {
			out[0] = by
		} else {
			out[0] = by.through(n.TimeCol, a.firstWindow(n, by.col > width))
		}
	case *plan.Session: // its bounds depend on other rows, so only the watermark itself is known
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

// joinInputs follows a column into both sides of a join: by a key, or by the bounds in time.
func (a *admission) joinInputs(n *plan.Join, by closing) (left, right closing) {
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

// partner is a column of the other side of a join whose watermark, shifted, bounds that of by.
func (a *admission) partner(by closing, side plan.Node, col int, shift int64) closing {
	var want value.Type
	expr.Walk(by.bucket, func(e expr.Expr) bool {
		if c, ok := e.(expr.Column); ok {
			want = c.T
		}
		return true
	})
	own := closesBy(side, col)
	if own.bucket.Type().Kind != want.Kind {
		return own
	}
	return by.through(col, a.plus(own.bucket, shift))
}

// firstWindow is the start or the end of the first window that contains a time, as a function of
// it.
func (a *admission) firstWindow(w *plan.Window, end bool) expr.Expr {
	switch {
	case end:
		return a.plus(a.binned(w, w.SlideMicros), w.SlideMicros)
	case w.Kind == plan.Cumulate:
		return a.binned(w, w.SizeMicros)
	}
	return a.plus(a.binned(w, w.SlideMicros), w.SlideMicros-w.SizeMicros)
}

// binned rounds a time down to a multiple of step from the offset of a window.
func (a *admission) binned(w *plan.Window, step int64) expr.Expr {
	t := w.Input.Schema()[w.TimeCol].Type
	origin := expr.Const{D: value.NewInt(t.Kind, w.OffsetMicros), T: t}
	return a.call("date_bin", span(step), scope.ColumnAt(0, t), origin)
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

// call applies a function or an operator. After an error it returns some expression.
func (a *admission) call(name string, args ...expr.Expr) expr.Expr {
	scalars := make([]scope.Scalar, len(args))
	for i, e := range args {
		scalars[i].Expr = e
	}
	s, err := a.Apply(0, name, scalars...)
	if err != nil {
		a.err = err
		return args[0]
	}
	return s.Expr
}

// source returns the Admit that takes the place of a node which reads the on-time rows of a stream,
// nil for any other node. Filters stay directly over their scans, where the engine routes by them.
func (a *admission) source(n plan.Node, by closing) *plan.Admit {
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

// failsApart reports whether a node can fail for rows that may be retracted. A row and its
// retraction must then reach the same operator with the same columns, for their errors to cancel.
func failsApart(n plan.Node) bool {
	return slices.ContainsFunc(n.Scalars(), expr.CanFail) && plan.ReadsRetractable(n)
}

func filtersScan(n plan.Node) bool {
	if f, ok := n.(*plan.Filter); ok {
		return !failsApart(f) && filtersScan(f.Input)
	}
	_, ok := n.(*plan.Scan)
	return ok
}

// lateRows computes of a stream's late rows what n computes of those that were on time, followed by
// the two columns that plan.Admit needs. A scan that names the on-time rows itself gets no late
// ones, unless the view allows lateness.
func (a *admission) lateRows(n plan.Node, col int, allowed bool) plan.Node {
	switch n := n.(type) {
	case *plan.Scan:
		if late := a.lateOf(n); late != nil && (n.Implied || allowed) {
			return lateScanOf(n, a.Catalog.ByID(late.Of), late, col)
		}
	case *plan.Filter:
		if in := a.lateRows(n.Input, col, allowed); in != nil {
			return n.With([]plan.Node{in})
		}
	case *plan.Project:
		if c, ok := n.Exprs[col].(expr.Column); ok {
			if in := a.lateRows(n.Input, c.Index, allowed); in != nil {
				return passingTwo(n, in)
			}
		}
	}
	return nil
}

// lateScanOf reads the columns of a scan from the late relation, in the same schema version.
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
	for _, hidden := range [...]int{catalog.NumHidden + k, catalog.HiddenOffset} {
		c := late.Columns[len(stream.Columns)+hidden]
		out.Columns = append(out.Columns, width+hidden)
		out.Fields = append(out.Fields, plan.Field{Name: c.Name, Type: c.Type})
	}
	return &out
}

// passingTwo is a projection over another input, whose last two columns it passes on too.
func passingTwo(p *plan.Project, in plan.Node) *plan.Project {
	out := &plan.Project{
		Input: in, Exprs: slices.Clone(p.Exprs), Names: slices.Clone(p.Names), Hide: slices.Clone(p.Hide),
	}
	fields := in.Schema()
	for i := len(fields) - 2; i < len(fields); i++ {
		out.Exprs = append(out.Exprs, scope.ColumnAt(i, fields[i].Type))
		if out.Names = append(out.Names, fields[i].Name); out.Hide != nil {
			out.Hide = append(out.Hide, false)
		}
	}
	return out
}
