package optimize

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
)

// maxReduced is the largest fraction of its groups that an aggregate may keep for a reduction to
// pay.
const maxReduced = 0.25

// reduced returns the plan of a leaf, without its filters. If the leaf is an aggregate that is
// joined by a grouping column, and a selective scan restricts the values of that column, the
// aggregate first joins its input with that scan, so that it computes only the groups that can
// match. This is the magic-set rewriting of a correlated subquery, with one table in place of the
// whole outer query.
func (m *model) reduced(at int, e *Estimator) plan.Node {
	l := m.leaves[at]
	best, fraction, reducer := l.node, maxReduced, -1
	for column, id := range l.ids {
		agg := groupedBy(l.node, column)
		if agg == nil {
			continue
		}
		for _, by := range m.sources(at, id) {
			other := m.leaves[m.graph.cols[by].leaf]
			f := m.cols[by].distinct / m.cols[id].distinct
			if f < fraction && isScan(other.node) && e.scanned(other.node) < e.scanned(agg) {
				keys := pick(other.filtered(other.node), []int{slices.Index(other.ids, by)})
				best, fraction, reducer = semiJoinBelow(l.node, column, keys), f, m.graph.cols[by].leaf
			}
		}
	}
	if reducer >= 0 && !l.inner() {
		// The join treats other rows as unmatched now, so it must come after they have been dropped.
		m.require(at, m.closure(only(reducer)))
	}
	return best
}

// sources returns columns of other leaves among whose values a column of a leaf must have its own,
// for its row to matter: the members of its class, and the keys of semi joins on them.
func (g *graph) sources(at, id int) (out []int) {
	if l := g.leaves[at]; !l.inner() {
		i := slices.IndexFunc(l.keys, func(key [2]int) bool { return key[1] == id })
		if i < 0 || !g.leaves[g.cols[l.keys[i][0]].leaf].inner() {
			return nil
		}
		id = l.keys[i][0]
	}
	members := g.classOf(id).ids
	out = slices.Clone(members)
	for _, semi := range g.leaves {
		for _, key := range semi.keys {
			if semi.kind == plan.SemiJoin && slices.Contains(members, key[0]) &&
				(g.leaves[at].inner() || !semi.needs.has(only(at))) {
				out = append(out, key[1])
			}
		}
	}
	return slices.DeleteFunc(out, func(id int) bool { return g.cols[id].leaf == at })
}

// require makes a dependent leaf, and everything that needs it, need more leaves.
func (g *graph) require(at int, more set) {
	for i, l := range g.leaves {
		if i == at || l.needs.has(only(at)) {
			l.needs |= more
		}
	}
	for i, c := range g.conds {
		if c.needs.has(only(at)) {
			g.conds[i].needs |= more
		}
	}
}

// isScan reports whether a plan consists of one scan with filters and projections.
func isScan(n plan.Node) bool {
	switch n.(type) {
	case *plan.Filter, *plan.Project:
		return isScan(n.Children()[0])
	case *plan.Scan, *plan.Values:
		return true
	}
	return false
}

// scanned estimates the rows that a plan reads.
func (e *Estimator) scanned(p plan.Node) (rows float64) {
	plan.Walk(p, func(n plan.Node) {
		if len(n.Children()) == 0 {
			rows += e.Rows(n)
		}
	})
	return rows
}

// inputColumn returns the column of a node's only input from which an output column is copied, if
// removing input rows by its value removes exactly the output rows with that value. Otherwise it
// returns -1.
func inputColumn(n plan.Node, column int) int {
	switch n := n.(type) {
	case *plan.Filter:
		return column
	case *plan.Project:
		if c, ok := n.Exprs[column].(expr.Column); ok {
			return c.Index
		}
	case *plan.Aggregate:
		if column < len(n.GroupBy) {
			return n.GroupBy[column]
		}
	}
	return -1
}

// groupedBy returns the aggregate of which a column is a grouping column, or nil.
func groupedBy(n plan.Node, column int) *plan.Aggregate {
	if column = inputColumn(n, column); column < 0 {
		return nil
	}
	if a, ok := n.(*plan.Aggregate); ok {
		return a
	}
	return groupedBy(n.Children()[0], column)
}

// semiJoinBelow keeps the rows of n whose column is among keys, as early as possible.
func semiJoinBelow(n plan.Node, column int, keys plan.Node) plan.Node {
	_, filter := n.(*plan.Filter)
	if in := inputColumn(n, column); in >= 0 && (!filter || groupedBy(n, column) != nil) {
		return n.With([]plan.Node{semiJoinBelow(n.Children()[0], in, keys)})
	}
	return &plan.Join{
		Kind: plan.SemiJoin, Left: n, Right: keys, LeftKeys: []int{column}, RightKeys: []int{0},
	}
}
