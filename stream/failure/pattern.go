package failure

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/window"
)

// pattern matches the rows that have its values in its known columns.
type pattern struct {
	values []value.Datum
	known  []bool
	// rejected is set once a filter is certain to reject all those rows.
	rejected bool
	// restricted is set above a scan through a policy or a plain view, which may hide those rows from
	// the reader. Their conditions are merged with the reader's own, with which it could search for
	// hidden values. A rejection therefore counts only if no condition remains undecided.
	restricted, undecided bool
}

func (p pattern) set(column int, d value.Datum) { p.values[column], p.known[column] = d, true }

func (p pattern) copy(column int, from pattern, at int) {
	p.values[column], p.known[column] = from.values[at], from.known[at]
}

// unknown returns the pattern for any output row of s.
func (p pattern) unknown(s *site) pattern {
	p.values, p.known = make([]value.Datum, len(s.fields)), make([]bool, len(s.fields))
	return p
}

// prefix returns the pattern for the output rows of s that begin with the first n columns of p.
func (p pattern) prefix(s *site, n int) pattern {
	out := p.unknown(s)
	for i := range min(n, len(s.fields)) {
		out.copy(i, p, i)
	}
	return out
}

// grouped returns the pattern for the output rows of s whose columns to are equal to the columns
// from of p. It omits types whose equal values can be told apart, such as 1.0 and 1.00.
func (p pattern) grouped(s *site, from, to []int) pattern {
	out := p.unknown(s)
	for i, c := range from {
		t := s.fields[to[i]].Type
		if d := p.values[c]; !t.Variable() && (d.IsNull() || d.Kind == t.Kind) {
			out.copy(to[i], p, c)
		}
	}
	return out
}

// firstColumns returns the numbers of the first n columns.
func firstColumns(n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = i
	}
	return out
}

// joined returns the pattern for the output of a join, given one for its left or its right input.
func joined(s *site, n *plan.Join, p pattern, left bool) pattern {
	width := len(s.children[0].fields)
	switch {
	case n.Kind == plan.FullJoin: // a row without its partner has NULL for the partner's columns
		return p.unknown(s)
	case left:
		return p.prefix(s, width)
	}
	out := p.grouped(s, n.RightKeys, n.LeftKeys)
	if n.Kind == plan.InnerJoin {
		copy(out.values[width:], p.values)
		copy(out.known[width:], p.known)
	}
	return out
}

// mayHideRows reports whether a node other than a filter can be what keeps rows from a reader.
func mayHideRows(s *site) bool {
	switch n := s.node.(type) {
	case *plan.Filter, *plan.Project, *plan.Aggregate, *plan.Over, *plan.UnionAll:
		return false
	case *plan.Sort:
		return s.parent != nil && (n.Limit >= 0 || n.Offset > 0)
	}
	return true
}

// filter applies each conjunct of a condition to a pattern.
func (t *Tracer) filter(condition expr.Expr, p pattern) pattern {
	for _, e := range plan.Conjuncts(condition) {
		d, ok := t.eval(e, p)
		p.rejected, p.undecided = p.rejected || ok && !d.Bool(), p.undecided || !ok
	}
	return p
}

// eval returns the value that an expression has for all rows of a pattern, if that is known.
func (t *Tracer) eval(e expr.Expr, p pattern) (_ value.Datum, ok bool) {
	if c, plain := e.(expr.Column); plain {
		return p.values[c.Index], p.known[c.Index]
	}
	if p.restricted && expr.CanFail(e) { // whether it fails could disclose the values
		return value.Datum{}, false
	}
	e = expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if c, is := e.(expr.Column); is && p.known[c.Index] {
			return expr.Const{D: p.values[c.Index], T: c.T}
		}
		return e
	})
	if !expr.IsConst(e) {
		return value.Datum{}, false
	}
	d, err := expr.EvalRow(e, nil, t.Env)
	return d, err == nil
}

// windows is pass for a window function. It follows each window of the pattern's time.
func (t *Tracer) windows(s *site, n *plan.Window, p pattern) bool {
	width, time := len(s.children[0].fields), p.values[n.TimeCol]
	out := p.prefix(s, width)
	count, bounds := windowsOf(n, time)
	if bounds == nil || !p.known[n.TimeCol] || p.restricted {
		return t.rise(s, out)
	}
	for i := range count {
		start, end := bounds(i)
		out.values = slices.Clone(out.values)
		out.set(width, value.NewInt(time.Kind, start))
		out.set(width+1, value.NewInt(time.Kind, end))
		if t.rise(s, out) {
			return true
		}
	}
	return false
}

// windowsOf returns the windows that contain a time. bounds is nil if they cannot be computed.
func windowsOf(n *plan.Window, time value.Datum) (count int64, bounds func(int64) (_, _ int64)) {
	size, slide := n.SizeMicros, n.SlideMicros
	switch {
	case time.IsNull() || time.I < value.MinTimestamp+size || time.I > value.MaxTimestamp-size:
		return 0, nil
	case n.Calendar != nil:
		grid, err := n.Calendar.Grid()
		if err != nil {
			return 0, nil
		}
		if run, err := grid.Containing(time.I); err == nil {
			return run.Len, run.At
		}
		return 0, nil
	case n.Kind == plan.Cumulate:
		start, end, count := window.FirstCumulation(time.I, size, slide, n.OffsetMicros)
		return count, func(i int64) (_, _ int64) { return start, end + i*slide }
	}
	start, count := window.FirstHop(time.I, size, slide, n.OffsetMicros)
	return count, func(i int64) (_, _ int64) { return start + i*slide, start + i*slide + size }
}
