package optimize

import (
	"slices"

	"weir/stream/expr"
)

// findClasses replaces the equalities between columns of inner leaves by equivalence classes, so
// that any two members of a class can be the key of a join.
func (g *graph) findClasses() {
	g.conds = slices.DeleteFunc(g.conds, func(c condition) bool {
		a, b, ok := equatedColumns(c.pred)
		if ok = ok && g.leaves[g.cols[a].leaf].inner() && g.leaves[g.cols[b].leaf].inner(); ok {
			g.unite(a, b)
		}
		return ok
	})
	for _, c := range g.classes {
		g.propagateFilters(c)
	}
	for _, c := range g.classes {
		g.equateWithinLeaves(c)
	}
	g.filterDependents()
}

func (g *graph) unite(a, b int) {
	g.meter.Pay(8 + len(g.cols)/2)
	x, y := g.classOf(a), g.classOf(b)
	if slices.Contains(x.ids, b) {
		return
	}
	g.classes = slices.DeleteFunc(g.classes, func(c class) bool {
		return c.ids[0] == x.ids[0] || c.ids[0] == y.ids[0]
	})
	g.classes = append(g.classes, class{slices.Concat(x.ids, y.ids), x.leaves | y.leaves})
}

// classOf returns the class of a column, which may consist of that column alone.
func (g *graph) classOf(id int) class {
	for _, c := range g.classes {
		if slices.Contains(c.ids, id) {
			return c
		}
	}
	return class{[]int{id}, only(g.cols[id].leaf)}
}

// restrictions returns the filters that compare a column with constants.
func (g *graph) restrictions(id int) (out []expr.Expr) {
	for _, f := range g.leaves[g.cols[id].leaf].filters {
		g.meter.Times(4, func() { g.meter.PayExpr(f) })
		if slices.Equal(expr.Columns(f), []int{id}) && dependsOnOrderOnly(f) {
			out = append(out, f)
		}
	}
	return out
}

// restrict applies filters on one column to another column, which is equal to it.
func (g *graph) restrict(id int, filters []expr.Expr) {
	l := g.leaves[g.cols[id].leaf]
	for _, f := range filters {
		g.meter.Times(2+2*len(l.filters), func() { g.meter.PayExpr(f) })
		g.meter.PayExpr(l.filters...)
		f = expr.Rewrite(f, func(e expr.Expr) expr.Expr {
			if _, ok := e.(expr.Column); ok {
				return g.column(id)
			}
			return e
		})
		if !slices.ContainsFunc(l.filters, func(has expr.Expr) bool { return expr.Equal(has, f) }) {
			l.filters, g.derived = append(l.filters, f), true
		}
	}
}

// maxPropagated bounds the filters that are copied to each member of a class.
const maxPropagated = 8

// propagateFilters derives b = 5 from a = b AND a = 5.
func (g *graph) propagateFilters(c class) {
	var filters []expr.Expr
	for _, id := range c.ids {
		filters = append(filters, g.restrictions(id)...)
	}
	for _, id := range c.ids {
		g.restrict(id, filters[:min(len(filters), maxPropagated)])
	}
}

// filterDependents does the same for the keys of dependent leaves, in one direction.
func (g *graph) filterDependents() {
	for _, l := range g.leaves {
		for _, key := range l.keys {
			if g.leaves[g.cols[key[0]].leaf].inner() {
				filters := g.restrictions(key[0])
				g.restrict(key[1], filters[:min(len(filters), maxPropagated)])
			}
		}
	}
}

// equateWithinLeaves makes the members of a class in one leaf equal, so that a join needs to
// compare only one of them.
func (g *graph) equateWithinLeaves(c class) {
	for i, id := range c.ids {
		at := g.cols[id].leaf
		g.meter.Pay(8 + i/8)
		if j := slices.IndexFunc(c.ids[:i], func(k int) bool { return g.cols[k].leaf == at }); j >= 0 {
			g.leaves[at].filters = append(g.leaves[at].filters, g.equality(c.ids[j], id))
		}
	}
}
