package optimize

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
)

// model estimates the rows of sets of leaves of a graph.
type model struct {
	*graph
	cols        []column  // by column of the graph
	rows        []float64 // by leaf, after its filters
	matches     []matches // by dependent leaf
	selectivity []float64 // by condition
}

func newModel(g *graph, e *Estimator) *model {
	m := &model{
		graph: g, cols: make([]column, len(g.cols)), rows: make([]float64, len(g.leaves)),
		matches: make([]matches, len(g.leaves)),
	}
	estimates := make([]*estimate, len(g.leaves))
	for at, l := range g.leaves {
		estimates[at] = e.of(l.filtered(l.node))
		m.rows[at] = estimates[at].rows
		for i, id := range l.ids {
			m.cols[id] = estimates[at].cols[i]
		}
	}
	all := &estimate{rows: 1, cols: m.cols}
	for at, l := range g.leaves {
		if l.inner() {
			continue
		}
		var left, right []int
		for _, key := range l.keys {
			left, right = append(left, key[0]), append(right, slices.Index(l.ids, key[1]))
		}
		m.matches[at] = e.match(all, estimates[at], left, right, allOf(l.residual))
	}
	for _, c := range g.conds {
		m.selectivity = append(m.selectivity, e.filter(all, c.pred).rows)
	}
	return m
}

// filtered applies the filters of a leaf to a node with its columns. Those that other packages take
// to be able to fail come last, since they would hide the rest from access paths and zone maps.
func (l *leaf) filtered(n plan.Node) plan.Node {
	var first, last []expr.Expr
	for _, f := range l.filters {
		if f = within(f, l.ids); expr.CanFail(f) {
			last = append(last, f)
		} else {
			first = append(first, f)
		}
	}
	return filtered(n, append(first, last...))
}

// dependent returns the dependent leaf of which s consists, or -1.
func (g *graph) dependent(s set) int {
	if s.size() == 1 && !g.leaves[s.first()].inner() {
		return s.first()
	}
	return -1
}

// appliesAt reports whether the join of l and r is the first to have what a condition needs.
func (c condition) appliesAt(l, r set) bool {
	return (l | r).has(c.needs) && !l.has(c.needs) && !r.has(c.needs)
}

// leafRows estimates the rows of a leaf after the conditions that need only that leaf.
func (m *model) leafRows(at int) float64 {
	rows := m.rows[at]
	for i, c := range m.conds {
		if c.needs == only(at) {
			rows *= m.selectivity[i]
		}
	}
	return max(rows, 1)
}

// joinRows estimates the rows of the join of two trees.
func (m *model) joinRows(l, r *tree) float64 {
	rows := l.rows
	if at := m.dependent(r.leaves); at >= 0 {
		rows *= m.matches[at].rows(m.leaves[at].kind)
	} else {
		var keys []keyPair
		for _, c := range m.classes {
			if c.leaves&l.leaves != 0 && c.leaves&r.leaves != 0 {
				_, left := m.member(c, l.leaves)
				_, right := m.member(c, r.leaves)
				keys = append(keys, keyPair{left, right})
			}
		}
		rows *= r.rows / keyDomain(keys)
	}
	for i, c := range m.conds {
		if c.appliesAt(l.leaves, r.leaves) {
			rows *= m.selectivity[i]
		}
	}
	return min(max(rows, 1), maxRows)
}

// member returns the column that represents a class in a set of leaves, and its estimate there. It
// is the one of the largest relation, which is the most likely to have all columns of a composite
// key.
func (m *model) member(c class, s set) (best int, est column) {
	size := func(id int) float64 {
		if src := m.cols[id].source; src != nil {
			return src.total
		}
		return 0
	}
	best, domain := -1, float64(maxRows)
	for _, id := range c.ids {
		if !s.has(only(m.graph.cols[id].leaf)) {
			continue
		}
		if domain = min(domain, m.cols[id].domain); best < 0 || size(id) > size(best) {
			best = id
		}
	}
	est = m.cols[best]
	est.domain = domain
	return best, est
}

// keyed reports whether the join of two sets has keys, so that it need not compare all pairs.
func (m *model) keyed(l, r set) bool {
	if at := m.dependent(r); at >= 0 {
		return len(m.leaves[at].keys) > 0
	}
	return slices.ContainsFunc(m.classes, func(c class) bool {
		return c.leaves&l != 0 && c.leaves&r != 0
	}) || slices.ContainsFunc(m.conds, func(c condition) bool {
		if !c.appliesAt(l, r) {
			return false
		}
		_, _, ok := m.key(c.pred, l)
		return ok
	})
}

// key recognises an equality between a column of the leaves in left and one of other leaves.
func (g *graph) key(pred expr.Expr, left set) (l, r int, ok bool) {
	l, r, ok = equatedColumns(pred)
	if !ok {
		return 0, 0, false
	}
	inLeft := func(id int) bool { return left.has(only(g.cols[id].leaf)) }
	if inLeft(r) {
		l, r = r, l
	}
	return l, r, inLeft(l) && !inLeft(r)
}

// buildWeight is the cost of inserting a row into a hash table, relative to that of a probe.
const buildWeight = 3

// joinCost is the cost of a join, excluding that of its inputs. The executor builds the hash table
// from the smaller side, whatever the kind of join.
func joinCost(left, right, out float64, keyed bool) float64 {
	if !keyed {
		return float64(left*right) + out
	}
	return max(left, right) + float64(buildWeight*min(left, right)) + out
}
