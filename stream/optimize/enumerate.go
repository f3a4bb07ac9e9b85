package optimize

import "slices"

// Bounds on the effort of dynamic programming, in pairs of sets considered. A chain of 30 relations
// or a star of 11 fits into the bound of one graph.
const (
	maxGraphPairs = 8_000
	maxPlanPairs  = 100_000
)

// tree is a join order for a set of leaves.
type tree struct {
	leaves      set
	left, right *tree // nil for one leaf; a dependent leaf is on the right
	rows, cost  float64
}

// enumerator searches for the cheapest join order of a graph.
type enumerator struct {
	*model
	neighbours []set // by leaf
	best       map[set]*tree
	effort     int // pairs that dynamic programming may still consider
}

// order returns a cheap join order, and subtracts the pairs that it has considered from effort.
func (m *model) order(effort *int) *tree {
	allowed := min(*effort, maxGraphPairs)
	e := &enumerator{model: m, best: map[set]*tree{}, effort: allowed}
	for at := range m.leaves {
		e.best[only(at)] = &tree{leaves: only(at), rows: m.leafRows(at)}
	}
	e.connect()
	e.dynamicProgram()
	*effort -= allowed - max(e.effort, 0)
	if t := e.best[below(len(m.leaves))]; t != nil && e.effort >= 0 {
		return t
	}
	return e.greedy()
}

// connect makes leaves neighbours if a condition mentions both.
func (e *enumerator) connect() {
	e.neighbours = make([]set, len(e.leaves))
	clique := func(s set) {
		for at := range s.leaves() {
			e.neighbours[at] |= s
		}
	}
	for _, c := range e.classes {
		clique(c.leaves)
	}
	for _, c := range e.conds {
		clique(e.leavesOf(c.pred))
	}
	for at, l := range e.leaves {
		for other := range l.needs.leaves() {
			clique(only(at) | only(other))
		}
	}
}

func (e *enumerator) around(s set) (out set) {
	for at := range s.leaves() {
		out |= e.neighbours[at]
	}
	return out &^ s
}

// dynamicProgram is DPccp (Moerkotte and Neumann, "Analysis of Two Existing and One New Dynamic
// Programming Algorithm for the Generation of Optimal Bushy Join Trees without Cross Products",
// 2006). It considers each pair of connected sets that are neighbours once, after all their
// subsets.
func (e *enumerator) dynamicProgram() {
	for at := range slices.Backward(e.leaves) {
		e.complements(only(at))
		e.grow(only(at), below(at+1), e.complements)
	}
}

// grow visits the connected proper supersets of s that add no leaf in excluded.
func (e *enumerator) grow(s, excluded set, visit func(set)) {
	next := e.around(s) &^ excluded
	for more := -next & next; more != 0 && e.effort >= 0; more = (more - next) & next {
		e.effort--
		visit(s | more)
	}
	for more := -next & next; more != 0 && e.effort >= 0; more = (more - next) & next {
		e.grow(s|more, excluded|next, visit)
	}
}

// complements joins a connected set with each connected set that is its neighbour.
func (e *enumerator) complements(s set) {
	if e.best[s] == nil {
		return
	}
	excluded := s | below(s.first()+1)
	next := e.around(s) &^ excluded
	consider := func(other set) {
		if t := e.join(e.best[s], e.best[other]); t != nil {
			if old := e.best[t.leaves]; old == nil || t.cost < old.cost {
				e.best[t.leaves] = t
			}
		}
	}
	for at := range slices.Backward(e.leaves) {
		if next.has(only(at)) {
			e.effort--
			consider(only(at))
			e.grow(only(at), excluded|next&below(at+1), consider)
		}
	}
}

// join returns the join of two trees. It returns nil if either is nil, or is a dependent leaf that
// needs more than the other.
func (e *enumerator) join(l, r *tree) *tree {
	if l == nil || r == nil {
		return nil
	}
	if e.dependent(l.leaves) >= 0 || e.dependent(r.leaves) < 0 && l.rows < r.rows {
		l, r = r, l
	}
	if at := e.dependent(r.leaves); at >= 0 &&
		(e.dependent(l.leaves) >= 0 || !l.leaves.has(e.leaves[at].needs)) {
		return nil
	}
	t := &tree{leaves: l.leaves | r.leaves, left: l, right: r}
	if known := e.best[t.leaves]; known != nil {
		t.rows = known.rows
	} else {
		t.rows = e.joinRows(l, r)
	}
	t.cost = l.cost + r.cost + joinCost(l.rows, r.rows, t.rows, e.keyed(l.leaves, r.leaves))
	return t
}

// greedy is greedy operator ordering (Fegaras, "A New Heuristic for Optimizing Large Queries",
// 1998): it repeatedly joins the two trees with the smallest result, and neighbours before others.
func (e *enumerator) greedy() *tree {
	var trees []*tree
	for at := range e.leaves {
		trees = append(trees, e.best[only(at)])
	}
	joined := map[[2]set]*tree{}
	for len(trees) > 1 {
		best := e.smallestJoin(trees, joined, true)
		if best == nil {
			best = e.smallestJoin(trees, joined, false)
		}
		trees = slices.DeleteFunc(trees, func(t *tree) bool { return best.leaves.has(t.leaves) })
		trees = append(trees, best)
	}
	return trees[0]
}

// smallestJoin returns the join of two of the trees that has the fewest rows, or nil if there is
// none. joined remembers the joins of earlier calls.
func (e *enumerator) smallestJoin(trees []*tree, joined map[[2]set]*tree, connected bool) *tree {
	var best *tree
	for i, l := range trees {
		around := e.around(l.leaves)
		for _, r := range trees[:i] {
			if connected && around&r.leaves == 0 {
				continue
			}
			t, ok := joined[[2]set{l.leaves, r.leaves}]
			if !ok {
				t = e.join(l, r)
				joined[[2]set{l.leaves, r.leaves}] = t
			}
			if t != nil && (best == nil || t.rows < best.rows) {
				best = t
			}
		}
	}
	return best
}
