package plan

import (
	"slices"

	"weir/stream/expr"
)

// Affected returns which output columns of a plan may change if some columns of its scans become
// NULL, and whether that may make a row fail. It errs towards true.
func Affected(n Node, null func(s *Scan, col int) bool) (out []bool, fails bool) {
	var in []bool
	width := len(n.Schema())
	aligned := make([]bool, width) // if the inputs keep their positions
	for _, child := range n.Children() {
		cols, below := Affected(child, null)
		in, fails = append(in, cols...), fails || below
		for i := range min(width, len(cols)) {
			aligned[i] = aligned[i] || cols[i]
		}
	}
	reads := func(e expr.Expr) bool {
		return slices.ContainsFunc(expr.Columns(e), func(c int) bool { return c >= len(in) || in[c] })
	}
	for _, e := range n.Scalars() {
		fails = fails || reads(e) && expr.CanFail(e)
	}
	switch n := n.(type) {
	case *Scan:
		for i := range n.Columns {
			out = append(out, null(n, i))
		}
	case *Project:
		for _, e := range n.Exprs {
			out = append(out, reads(e))
		}
	case *Aggregate:
		for _, c := range n.GroupBy {
			out = append(out, in[c])
		}
		for _, call := range n.Calls {
			affected := false
			call.Columns(func(c int) { affected = affected || in[c] })
			// Of two arguments, one may be the key of an object, which must not be NULL.
			out, fails = append(out, affected), fails || affected && call.Extra >= 0
		}
	case *Join:
		out = in
	case *Filter, *TemporalFilter, *Window, *TopN, *UnionAll, *Retract, *Admit, *Lateness,
		*DropClosed, *EmitOnClose:
		out = aligned
	}
	if len(out) != width {
		out = slices.Repeat([]bool{slices.Contains(in, true)}, width)
	}
	return out, fails
}
