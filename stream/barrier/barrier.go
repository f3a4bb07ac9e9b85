package barrier

import (
	"slices"
	"strings"

	"weir/stream/access"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/plan"
)

// Guard marks the calls that stay says must not move, wherever rows of a scan that hides reports
// may have been removed before them. It returns n itself if there are none.
func Guard(n plan.Node, hides func(*plan.Scan) bool, stay func(*expr.Call) bool) plan.Node {
	out, _ := guard(n, hides, stay)
	return out
}

// exposure says which rows of the hiding scans below a node reach its output.
type exposure uint8

const (
	noHiddenRows exposure = iota
	// allRows: nothing has removed a row yet. The next node is the policy or part of the view, or else
	// the view hides only columns.
	allRows
	someRows
)

func guard(
	n plan.Node, hides func(*plan.Scan) bool, stay func(*expr.Call) bool,
) (plan.Node, exposure) {
	if s, ok := n.(*plan.Scan); ok && hides(s) {
		return n, allRows
	}
	kids, below := slices.Clone(n.Children()), noHiddenRows
	for i, c := range kids {
		var e exposure
		kids[i], e = guard(c, hides, stay)
		below = max(below, e)
	}
	if !slices.Equal(kids, n.Children()) {
		n = n.With(kids)
	}
	if below == someRows {
		es := slices.Clone(n.Scalars())
		for i, e := range es {
			es[i] = mark(e, stay)
		}
		if !slices.Equal(es, n.Scalars()) {
			n = n.WithScalars(es)
		}
	}
	if _, keepsRows := n.(*plan.Project); below == allRows && !keepsRows {
		below = someRows
	}
	return n, below
}

func mark(e expr.Expr, stay func(*expr.Call) bool) expr.Expr {
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		c, ok := e.(*expr.Call)
		if !ok || c.Guarded || !access.MayBeTotal(c) || !stay(c) {
			return e
		}
		marked := *c
		marked.Guarded = true
		return &marked
	})
}

// leakproof lists the functions that may be evaluated for hidden rows.
var leakproof = []string{
	"eq", "ne", "lt", "le", "gt", "ge", "is_distinct", "is_not_distinct", "not",
	"is_null", "is_not_null", "is_true", "is_not_true", "is_false", "is_not_false",
	"is_unknown", "is_not_unknown",
}

// Leakproof reports whether a call reveals nothing about its arguments except by its result. That
// holds for comparisons, also with ANY and ALL, for the casts between integer types that they need,
// and for calls without arguments, such as now().
func Leakproof(c *expr.Call) bool {
	name, _, _ := strings.Cut(string(c.Fn), "(")
	name = strings.TrimPrefix(strings.TrimPrefix(name, library.AnyPrefix), library.AllPrefix)
	if name == fn.CastName && len(c.Args) == 1 {
		return access.Widens(c.Args[0].Type(), c.T)
	}
	return len(c.Args) == 0 || slices.Contains(leakproof, fn.Original(name))
}

// Leaky is the opposite of Leakproof.
func Leaky(c *expr.Call) bool { return !Leakproof(c) }

// failing lists the functions that fail for some arguments although they are declared total. The
// declarations are frozen, because stored plans and metered work depend on them.
var failing = []fn.Func{ // all for infinite arguments
	"age(timestamp,timestamp)", "age(timestamptz,timestamptz)",
	"sub(date,date)", "sub(timestamp,timestamp)", "sub(timestamptz,timestamptz)",
}

// MayFail reports whether a call that is declared total can raise an error all the same: for an
// extreme value, or because its cost grows faster than the limit on the work of one call.
func MayFail(c *expr.Call) bool {
	id := c.Fn
	if base, local := library.BaseOf(id); local {
		id = base
	}
	f, _ := library.Find(id)
	return f != nil && f.Total && (slices.Contains(failing, id) || f.Work.Product > 0 || f.Work.Steps)
}
