package access

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/index"
	"weir/stream/plan"
)

// limitsFor returns the limits of the scan's columns, followed by those of the columns of x if it
// is an index on expressions.
func (a *Access) limitsFor(x *catalog.Index) []limit {
	if !catalog.HasExpression(x.Columns) {
		return a.found
	}
	if a.computed[x] == nil {
		a.computed[x] = limitsBy(a.Scan, a.above, x.Columns, a.extended)
	}
	return a.computed[x]
}

// matcher finds the expressions of an index in a filter. They count as columns, which cannot fail,
// because the table accepts only rows for which they succeed. The exception are rows outside the
// predicate of a partial index, which a query through the index skips without their errors.
type matcher struct {
	scan *plan.Scan
	keys []catalog.IndexColumn
	at   []int // the scan's column for each input column of the filter, or -1
}

// columns returns the position among the limits for each column of the result of replace.
func (m matcher) columns() []int {
	out := slices.Clip(m.at)
	for k := range m.keys {
		out = append(out, len(m.scan.Fields)+k)
	}
	return out
}

// replace returns e with the operands that equal keys[k] replaced by the column len(at) + k.
func (m matcher) replace(e expr.Expr) expr.Expr {
	if m.keys == nil {
		return e
	}
	switch e := e.(type) {
	case expr.Column, expr.Const:
		return e
	case *expr.And:
		return &expr.And{Args: m.replaceAll(e.Args)}
	case *expr.Or:
		return &expr.Or{Args: m.replaceAll(e.Args)}
	case *expr.Call:
		if isHarmless(e) {
			return &expr.Call{Fn: e.Fn, Args: m.replaceAll(e.Args), T: e.T}
		}
	}
	if slices.ContainsFunc(expr.Columns(e), func(i int) bool { return m.at[i] < 0 }) {
		return e
	}
	stored := expr.Remap(e, func(i int) int { return m.scan.Columns[m.at[i]] })
	code := string(expr.AppendExpr(nil, index.Canonical(stored)))
	k := slices.IndexFunc(m.keys, func(c catalog.IndexColumn) bool { return c.Expr == code })
	if k < 0 {
		return e
	}
	return expr.Column{Index: len(m.at) + k, T: e.Type()}
}

func (m matcher) replaceAll(list []expr.Expr) []expr.Expr {
	out := make([]expr.Expr, len(list))
	for i, e := range list {
		out[i] = m.replace(e)
	}
	return out
}
