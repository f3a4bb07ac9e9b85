package access

import (
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
)

// Access is a scan of a stored relation and the keys that it needs: Lo <= key < Hi.
type Access struct {
	Scan   *plan.Scan
	Lo, Hi []byte

	found []limit     // by column of the scan
	extra []atom      // further limits: those of one alternative, or of Having
	first *first      // nil: all rows of the range are needed
	key   []int       // the first columns of the relation's key, as columns of the scan
	above []plan.Node // the filters and projections over the scan, nearest last
	// computed caches limitsFor. It is shared by the copies of an access.
	computed map[*catalog.Index][]limit

	extended bool         // it follows the rules of Extended
	choices  alternatives // the values of extra; nil if the filters have no alternatives
	firsts   []*first     // the values of first
	none     bool         // no row passes the filters
}

// Of returns the stored scans of a plan from left to right, each with its range. The range is
// the whole relation unless filters directly above the scan (projections of plain columns may
// lie between) fix the leading key columns by equality with constants; a comparison of the next
// key column with constants narrows it further. Scans of logs are left to Spans.
//
// These are the basic rules, which are frozen: protocol versions 1 and 2 and proof files depend on
// them.
func Of(n plan.Node) (out []Access) {
	walk(n, nil, nil, func(scan *plan.Scan, parent plan.Node, above []plan.Node) {
		if !scan.Stored {
			return
		}
		a := newAccess(scan, above, false)
		if parent == n {
			a.first = firstOf(parent, scan, a.above)
		}
		out = append(out, a)
	})
	return out
}

func newAccess(scan *plan.Scan, above []plan.Node, extended bool) Access {
	a := Access{
		Scan: scan, found: limitsBy(scan, above, nil, extended), key: scan.Key,
		above: slices.Clone(above), computed: map[*catalog.Index][]limit{}, extended: extended,
	}
	a.Lo, a.Hi = a.keyRange()
	return a
}

// walk visits the scans of a plan from left to right; above holds the filters and projections over
// n, nearest last, and parent is the node over those, or nil.
func walk(
	n, parent plan.Node, above []plan.Node,
	visit func(scan *plan.Scan, parent plan.Node, above []plan.Node),
) {
	switch n := n.(type) {
	case *plan.Scan:
		visit(n, parent, above)
		return
	case *plan.Filter:
		walk(n.Input, parent, append(above, n), visit)
		return
	case *plan.Project:
		walk(n.Input, parent, append(above, n), visit)
		return
	}
	for _, c := range n.Children() {
		walk(c, n, nil, visit)
	}
}

// limits reads the filters from the scan upwards until an expression that can fail.
func limits(scan *plan.Scan, above []plan.Node) []limit { return limitsBy(scan, above, nil, false) }

// limitsBy is like limits, but also knows the expressions among the columns of an index. The limit
// of keys[k] follows those of the scan's columns at position k.
func limitsBy(
	scan *plan.Scan, above []plan.Node, keys []catalog.IndexColumn, extended bool,
) []limit {
	found := make([]limit, len(scan.Fields)+len(keys))
	eachConjunct(scan, above, keys, extended, func(c expr.Expr, at []int) {
		if t, ok := atomOf(c, scan, at, extended); ok {
			found[t.column].narrow(t.limit)
		}
	})
	return found
}

// eachConjunct visits the conjuncts that limitsBy reads. at has the position among the limits for
// each column of the conjunct, or -1.
func eachConjunct(
	scan *plan.Scan, above []plan.Node, keys []catalog.IndexColumn, extended bool,
	visit func(c expr.Expr, at []int),
) {
	at := identity(len(scan.Fields)) // the scan's column of each column at hand, or -1
	for _, n := range slices.Backward(above) {
		switch n := n.(type) {
		case *plan.Filter:
			m := matcher{scan, keys, at}
			known := m.columns()
			for _, c := range conjuncts(n.Pred, nil) {
				if c = m.replace(c); !skippable(c, extended) {
					return
				}
				visit(c, known)
			}
		case *plan.Project:
			if slices.ContainsFunc(n.Exprs, func(e expr.Expr) bool { return !skippable(e, extended) }) {
				return
			}
			at = carried(n, at)
		}
	}
}

func identity(n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = i
	}
	return out
}

// carried is which column of the scan each column of a projection is, or -1; at says so of its
// input.
func carried(n *plan.Project, at []int) []int {
	out := make([]int, len(n.Exprs))
	for i, e := range n.Exprs {
		out[i] = -1
		if c, ok := e.(expr.Column); ok {
			out[i] = at[c.Index]
		}
	}
	return out
}

// conjuncts flattens AND, left to right.
func conjuncts(e expr.Expr, out []expr.Expr) []expr.Expr {
	and, ok := e.(*expr.And)
	if !ok {
		return append(out, e)
	}
	for _, a := range and.Args {
		out = conjuncts(a, out)
	}
	return out
}

// harmless are the functions that have a result for every argument of their types.
const harmless = " eq ne lt le gt ge is_distinct is_not_distinct not is_null is_not_null" +
	" is_true is_not_true is_false is_not_false is_unknown is_not_unknown "

func isHarmless(c *expr.Call) bool { return strings.Contains(harmless, " "+function(c)+" ") }

// skippable reports whether it makes no difference for which rows e is evaluated. A range only
// spares rows the evaluation, so a guarded call may narrow it too.
func skippable(e expr.Expr, extended bool) bool {
	return safe(e) || extended && !canFail(e, false) && !expr.Draws(e)
}

// safe reports whether evaluating e cannot raise a scalar error, under the basic rules.
func safe(e expr.Expr) bool {
	var args []expr.Expr
	switch e := e.(type) {
	case expr.Column, expr.Const:
		return true
	case *expr.And:
		args = e.Args
	case *expr.Or:
		args = e.Args
	case *expr.Coalesce:
		args = e.Args
	case *expr.Call:
		if !isHarmless(e) {
			return false
		}
		args = e.Args
	default:
		return false
	}
	return !slices.ContainsFunc(args, func(a expr.Expr) bool { return !safe(a) })
}

// function is the name of a call without its argument kinds.
func function(c *expr.Call) string {
	name, _, _ := strings.Cut(string(c.Fn), "(")
	return name
}
