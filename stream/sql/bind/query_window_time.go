package bind

import (
	"slices"
	"strings"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// keepWindowTimes lets windows cascade over window_time in a query that depends on watermarks.
// Several operators keep only the watermark of a window's end, so the projections above them
// compute window_time from that end again.
func (b *binder) keepWindowTimes(n plan.Node) plan.Node {
	if !b.excludesLateRows() || b.rules.Has(legacy.WindowTimeLosesWatermark) {
		return n
	}
	kids := slices.Clone(n.Children())
	for i, c := range kids {
		kids[i] = b.keepWindowTimes(c)
	}
	if !slices.Equal(kids, n.Children()) {
		n = n.With(kids)
	}
	if p, ok := n.(*plan.Project); ok {
		for i, e := range p.Exprs {
			if again := b.fromWindowEnd(p.Input, e); again != nil {
				exprs := slices.Clone(n.Scalars())
				exprs[i] = again
				n = n.WithScalars(exprs)
			}
		}
	}
	return n
}

// fromWindowEnd returns an equivalent of an expression over in that reads the end of a window, or
// nil unless the expression is a window_time that may have lost its watermark.
func (b *binder) fromWindowEnd(in plan.Node, e expr.Expr) expr.Expr {
	time, ok := e.(expr.Column)
	if !ok || !isTime(time.T) || !b.isWindowTime(in, time.Index, time.Index, false) {
		return nil
	}
	for i, f := range in.Schema() {
		if i == time.Index || f.Type.Kind != time.T.Kind || !b.isWindowTime(in, time.Index, i, false) {
			continue
		}
		if s, err := b.windowTime(scalar{expr: ColumnAt(i, f.Type)}); err == nil && s.typ() == time.T {
			return s.expr
		}
	}
	return nil
}

// isWindowTime reports whether column time of n is the window_time of column end, or of anything if
// the two are the same, and may have lost its watermark. lost is set once that has been seen.
func (b *binder) isWindowTime(n plan.Node, time, end int, lost bool) bool {
	b.PaySearch(plan.Width(n))
	below, timeAt := plan.ColumnBelow(n, time)
	other, endAt := plan.ColumnBelow(n, end)
	switch n := n.(type) {
	case *plan.Project:
		if of := windowTimeOf(n.Exprs[time]); of != nil {
			return lost && (time == end || b.equal(of, n.Exprs[end]))
		}
	case *plan.UnionAll:
		return !slices.ContainsFunc(n.Inputs, func(in plan.Node) bool {
			return !b.isWindowTime(in, time, end, lost)
		})
	case *plan.Join, *plan.Asof:
		if lost = true; time-timeAt != end-endAt {
			return false
		}
	case *plan.EmitOnClose, *plan.Over, *plan.TopN:
		lost = true
	}
	return below != nil && other != nil && b.isWindowTime(below, timeAt, endAt, lost)
}

// windowTimeOf is the inverse of windowTime. It returns nil for any other expression.
func windowTimeOf(e expr.Expr) expr.Expr {
	if call, ok := e.(*expr.Call); ok && strings.HasPrefix(string(call.Fn), "sub(") {
		if c, ok := call.Args[1].(expr.Const); ok && c.D.V == (value.IntervalValue{Micros: 1000}) {
			return call.Args[0]
		}
	}
	return nil
}

const windowTimeName = "window_time"

// markInputWindowTime marks the column window_time in the scope of windows over that column. The
// name could also mean the time of the new windows, so it is ambiguous like window_start.
func markInputWindowTime(sc *scope) {
	for i, c := range sc.cols {
		sc.cols[i].ambiguous = c.name == windowTimeName
	}
}

// windowNames returns the names of the columns of windows over in. A view can have hidden key
// columns that are named after the bounds of its own windows, and these must not get in the way.
func (b *binder) windowNames(in windowInput) []string {
	bounds := []string{plan.WindowStartName, plan.WindowEndName}
	names := slices.Concat(in.names, bounds)
	for i, f := range in.node.Schema() {
		if f.Hidden && (names[i] == windowTimeName || slices.Contains(bounds, names[i])) &&
			!b.rules.Has(legacy.WindowTimeLosesWatermark) {
			names[i] += "\x00" // no identifier contains NUL
		}
	}
	return names
}
