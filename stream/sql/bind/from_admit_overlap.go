package bind

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
)

// With HOP or CUMULATE, a row can be late for some of its windows and on time for others. Such a
// row is assigned to windows by its effective time, which is the watermark at its arrival. That
// yields exactly the windows that were open then. Of these, the row is kept in those that start at
// or before its event time.
//
// The effective time must reach the window operator, so this works through filters, projections,
// unions and shared panes. Through any other operator, a late row is admitted only if all its
// windows are open.

// overlapping rebuilds an overlapping window that determines when rows are emitted, or the
// aggregate that merges its panes. It returns nil for any other node.
func (a *admission) overlapping(n plan.Node, by closeKey) plan.Node {
	merge, _ := n.(*plan.Aggregate)
	if merge != nil {
		n, by = merge.Input, a.inputs(merge, by)[0]
	}
	w, ok := n.(*plan.Window)
	if !ok || w.SlideMicros == w.SizeMicros || by.bucket == nil || by.col < plan.Width(w.Input) {
		return nil
	}
	bucket := closeKey{w.TimeCol, a.roundDown(w, w.SlideMicros)}
	earliest := closeKey{w.TimeCol, a.firstWindow(w, false)}
	var out plan.Node
	if in := a.withEffectiveTime(w.Input, bucket, earliest); in != nil {
		width := plan.Width(w.Input)
		out = a.openWindows(w, in, width, width+1, func(col int) int { return col })
	} else if panes, ok := w.Input.(*plan.Aggregate); ok && merge != nil &&
		mergesPanes(merge, w, panes) {
		out = a.overPanes(w, panes, bucket, earliest)
	}
	if out == nil || merge == nil {
		return out
	}
	return merge.With([]plan.Node{out})
}

// withEffectiveTime extends n with the late rows that at least one window accepts, and with two
// more columns: the effective time, and the bucket of a late row's event time. It returns nil
// unless each row of n derives from a single row of a stream.
func (a *admission) withEffectiveTime(n plan.Node, bucket, earliest closeKey) plan.Node {
	a.b.PayExpr(bucket.bucket, earliest.bucket)
	if admit := a.source(n, bucket); admit != nil {
		if admit.TimeCol != bucket.col {
			return nil
		}
		admit.Earliest = earliest.bucket
		return admit
	}
	switch n.(type) {
	case *plan.Filter, *plan.UnionAll, *plan.Project:
	default:
		return nil
	}
	if failsOnRetractable(n) {
		return nil
	}
	kids, first := slices.Clone(n.Children()), a.inputs(n, earliest)
	for i, below := range a.inputs(n, bucket) {
		if below.bucket == nil {
			return nil
		}
		if kids[i] = a.withEffectiveTime(kids[i], below, first[i]); kids[i] == nil {
			return nil
		}
	}
	p, ok := n.(*plan.Project)
	if !ok {
		return n.With(kids)
	}
	out := withLateColumns(p, kids[0])
	out.Exprs[len(p.Exprs)] = expr.Remap(p.Exprs[bucket.col],
		func(int) int { return plan.Width(p.Input) })
	return out
}

// openWindows assigns the rows of in to the windows of their effective time, and keeps the windows
// that also contain their event time. The result has the columns of w. at maps the input columns of
// w to columns of in.
func (a *admission) openWindows(
	w *plan.Window, in plan.Node, effective, eventTime int, at func(col int) int,
) plan.Node {
	assigned := *w
	assigned.Input, assigned.TimeCol = in, effective
	fields, width := assigned.Schema(), plan.Width(in)
	column := func(i int) expr.Expr { return ColumnAt(i, fields[i].Type) }
	since := &expr.Coalesce{Args: []expr.Expr{column(eventTime), column(width)}, T: fields[width].Type}
	begun := &plan.Filter{Input: &assigned, Pred: a.call("<=", column(width), since)}
	out := &plan.Project{Input: begun}
	old := w.Schema()
	for i, f := range old {
		col := width + i - (len(old) - 2)
		if i < len(old)-2 {
			col = at(i)
		}
		out.Exprs = append(out.Exprs, column(col))
		out.Names, out.Hide = append(out.Names, f.Name), append(out.Hide, f.Hidden)
	}
	return out
}

// mergesPanes reports whether the aggregate merge only combines the partial results of panes, so
// that splitting a pane into several rows does not change its result.
func mergesPanes(merge *plan.Aggregate, w *plan.Window, panes *plan.Aggregate) bool {
	groups := len(panes.GroupBy)
	for _, g := range merge.GroupBy {
		if g == w.TimeCol || g >= groups && g < plan.Width(panes) {
			return false
		}
	}
	for _, c := range merge.Calls {
		if c.Arg < groups || c.Arg >= plan.Width(panes) || c.Distinct || c.Filter >= 0 || c.Extra >= 0 {
			return false
		}
		part := panes.Calls[c.Arg-groups]
		adds := part.Func == plan.Sum || part.Func == plan.Count || part.Func == plan.CountStar
		merged := adds && c.Func == plan.Sum || c.Func == part.Func && c.Func.Def().Mergeable
		if part.Distinct || !merged {
			return false
		}
	}
	return w.TimeCol < groups
}

// overPanes assigns late rows to the pane of their effective time, with a separate group for each
// bucket of event time. It returns nil unless the panes are tumbling windows of one slide.
func (a *admission) overPanes(w *plan.Window, panes *plan.Aggregate, bucket, earliest closeKey,
) plan.Node {
	pre, ok := panes.Input.(*plan.Project)
	if !ok {
		pre = &plan.Project{Input: panes.Input}
		for i, f := range panes.Input.Schema() {
			pre.Exprs, pre.Names = append(pre.Exprs, ColumnAt(i, f.Type)), append(pre.Names, f.Name)
		}
	}
	tumble, ok := pre.Input.(*plan.Window)
	if !ok || tumble.Kind != plan.Tumble || tumble.SizeMicros != w.SlideMicros ||
		tumble.OffsetMicros != w.OffsetMicros%w.SlideMicros {
		return nil
	}
	width, pane := plan.Width(tumble.Input), panes.GroupBy[w.TimeCol]
	if c, ok := pre.Exprs[pane].(expr.Column); !ok || c.Index != width {
		return nil
	}
	readsPane := false
	reads := func(col int) {
		cols := expr.Columns(pre.Exprs[col])
		readsPane = readsPane || slices.ContainsFunc(cols, func(i int) bool { return i >= width })
	}
	for _, c := range panes.Calls {
		c.Columns(reads)
	}
	for _, g := range slices.Delete(slices.Clone(panes.GroupBy), w.TimeCol, w.TimeCol+1) {
		reads(g)
	}
	bucket.col, earliest.col = tumble.TimeCol, tumble.TimeCol
	in := a.withEffectiveTime(tumble.Input, bucket, earliest)
	if in == nil || readsPane {
		return nil
	}
	assigned := *tumble
	assigned.Input, assigned.TimeCol = in, width
	rows := &plan.Project{Input: &assigned, Names: append(slices.Clone(pre.Names), "late_time")}
	for _, e := range pre.Exprs {
		rows.Exprs = append(rows.Exprs, expr.Remap(e, insertedAt(width, 2)))
	}
	rows.Exprs = append(rows.Exprs, ColumnAt(width+1, bucket.bucket.Type()))
	split, groups := *panes, len(panes.GroupBy)
	split.Input, split.GroupBy = rows, append(slices.Clone(panes.GroupBy), len(pre.Exprs))
	split.Names = slices.Insert(slices.Clone(panes.Names), groups, "late_time")
	return a.openWindows(w, &split, w.TimeCol, groups, insertedAt(groups, 1))
}

// insertedAt returns the mapping of column indexes that results from inserting n columns at index.
func insertedAt(index, n int) func(col int) int {
	return func(col int) int {
		if col >= index {
			return col + n
		}
		return col
	}
}
