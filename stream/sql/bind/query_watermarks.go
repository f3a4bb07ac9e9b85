package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
)

// closeWindows completes EMIT ON WINDOW CLOSE in the finished plan of a view. It passes on the
// watermark of the window's start, and rejects a view that would never emit a row.
func (b *binder) closeWindows(n plan.Node) (_ plan.Node, err error) {
	if b.rules.Has(legacy.EmitIgnoresWatermarkReach) || !b.raw.Clauses.EmitOnClose {
		return n, nil
	}
	n = plan.Transform(n, func(n plan.Node) plan.Node {
		e, ok := n.(*plan.EmitOnClose)
		if !ok {
			return n
		}
		out, marked := *e, b.watermarked(e.Input)
		if !slices.Contains(marked, e.WindowEnd) {
			err = b.unreached(e.Schema()[e.WindowEnd].Name)
		}
		starts := func(col int) bool { return b.sameWindow(e.Input, col, e.WindowEnd) }
		if i := slices.IndexFunc(marked, starts); i >= 0 {
			out.PassesStart, out.WindowStart = true, marked[i]
		}
		return &out
	})
	return n, err
}

// sameWindow reports whether two columns and their watermarks are the start and end of one window.
// A row that waits for the watermark of its end is then not below the watermark of its start.
func (b *binder) sameWindow(n plan.Node, start, end int) bool {
	b.PayPlan(n)
	below, startAt := plan.ColumnBelow(n, start)
	other, endAt := plan.ColumnBelow(n, end)
	switch n := n.(type) {
	case *plan.Window, *plan.Session:
		if below == nil {
			return end == start+1
		}
	case *plan.Project:
		if s, e := n.Exprs[start], n.Exprs[end]; calendarSide(s) == windowStart {
			return calendarSide(e) == windowEnd &&
				slices.EqualFunc(expr.Children(s), expr.Children(e), b.equal)
		}
	}
	return below != nil && other != nil && len(n.Children()) == 1 &&
		b.sameWindow(below, startAt, endAt)
}

// watermarked returns the columns of a finished plan that a watermark reaches. EMIT ON WINDOW
// CLOSE holds some back.
func (b *binder) watermarked(n plan.Node) []int {
	if b.rules.Has(legacy.EmitIgnoresWatermarkReach) {
		return plan.FrozenColumns(n)
	}
	return plan.FrozenColumns(plan.Transform(n, func(n plan.Node) plan.Node {
		switch n := n.(type) {
		case *plan.EmitOnClose:
			return keepMarks(n, func(col int) bool { return slices.Contains(n.Passed(), col) })
		case *plan.Scan:
			r := b.scannedView(n)
			if r != nil && len(n.Frozen) > 0 && r.Options.Get(catalog.OptionExactValues) == "" {
				marked := b.watermarked(b.decode(r.Plan)) // the view is older than version 3
				return keepMarks(n, func(col int) bool { return slices.Contains(marked, n.Columns[col]) })
			}
		}
		return n
	}))
}

// keepMarks returns a stand-in for n that has only some of its watermarks.
func keepMarks(n plan.Node, keep func(col int) bool) plan.Node {
	return &plan.Scan{
		Fields: n.Schema(), Columns: make([]int, plan.Width(n)),
		Frozen: slices.DeleteFunc(plan.FrozenColumns(n), func(col int) bool { return !keep(col) }),
	}
}

// scannedView returns the materialized view that s reads, or nil unless its plan is known.
func (b *binder) scannedView(s *plan.Scan) *catalog.Relation {
	if r := b.catalog.ByID(s.Relation); r != nil && r.Kind == catalog.View && len(r.Plan) > 0 {
		return r
	}
	return nil
}
