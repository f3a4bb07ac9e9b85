package optimize

import (
	"slices"

	"weir/stream/plan"
)

// growth classifies a join by how many rows it can produce, whatever the data.
type growth uint8

const (
	toOne      growth = iota // it equates a key of one side, so it has no more rows than the other
	manyToMany               // it has some equality
	allPairs
	impossible // a dependent leaf lacks the leaves that it needs
)

// component is a tree whose joins have been chosen.
type component struct {
	*tree
	key []int // the graph's columns that no two rows share; nil if there are none
}

// writtenOrder returns the order of joins that needs no statistics, and whether it differs from the
// written one. It repeatedly takes the join of the least growth, and among those the first that was
// written. Postponing a join in this way costs at most a pass over the inputs of the others, while
// making it early can cost their product.
func (g *graph) writtenOrder() (_ *tree, moved bool) {
	var forest []component
	least := toOne
	for at, l := range g.leaves {
		g.meter.PayPlan(l.node)
		props := plan.Derive(l.node)
		c := component{tree: &tree{leaves: only(at)}}
		for _, k := range props.Key {
			c.key = append(c.key, l.ids[k])
		}
		if slices.Contains(props.Frozen, true) {
			least = manyToMany // the written order of keyed joins decides which of them free state
		}
		forest = append(forest, c)
	}
	known := map[[2]set]candidate{}
	for len(forest) > 1 {
		next := g.nextJoin(forest, least, known)
		moved = moved || !slices.Contains(g.written, [2]set{next.left.leaves, next.right.leaves})
		forest = slices.DeleteFunc(forest, func(c component) bool { return next.leaves.has(c.leaves) })
		forest = append(forest, next)
	}
	return forest[0].tree, moved
}

// candidate is a join of two components.
type candidate struct {
	component
	growth growth
}

// nextJoin returns the first join of the least growth, where all up to least count as equal. known
// remembers the candidates of earlier calls.
func (g *graph) nextJoin(forest []component, least growth, known map[[2]set]candidate) component {
	best := candidate{growth: impossible}
	for _, sides := range g.written {
		g.meter.PaySearch(4 * len(forest))
		for _, l := range forest {
			if l.leaves&sides[0] == 0 {
				continue
			}
			g.meter.Pay(len(forest) / 4)
			for _, r := range forest {
				if r.leaves&sides[1] == 0 || r.leaves == l.leaves {
					continue
				}
				c, ok := known[[2]set{l.leaves, r.leaves}]
				if g.meter.Pay(1); !ok {
					c = g.candidate(l, r)
					known[[2]set{l.leaves, r.leaves}] = c
				}
				if c.growth <= least {
					return c.component
				}
				if c.growth < best.growth {
					best = c
				}
			}
		}
	}
	return best.component
}

func (g *graph) candidate(l, r component) candidate {
	at := g.dependent(r.leaves)
	if g.dependent(l.leaves) >= 0 || at >= 0 && !l.leaves.has(g.leaves[at].needs) {
		return candidate{growth: impossible}
	}
	g.meter.Pay(8 + len(g.conds)/4)
	var keys [][2]int
	if at >= 0 {
		keys = g.leaves[at].keys
	} else {
		for _, c := range g.conds {
			if !c.appliesAt(l.leaves, r.leaves) {
				continue
			}
			if left, right, ok := g.key(c.pred, l.leaves); ok {
				keys = append(keys, [2]int{left, right})
			}
		}
	}
	g.meter.Pay(2 * len(keys))
	g.meter.PaySearch(len(keys) * (len(l.key) + len(r.key)))
	equates := func(key []int, side int) bool {
		return key != nil && !slices.ContainsFunc(key, func(id int) bool {
			return !slices.ContainsFunc(keys, func(k [2]int) bool { return k[side] == id })
		})
	}
	c := candidate{growth: manyToMany}
	c.tree = &tree{leaves: l.leaves | r.leaves, left: l.tree, right: r.tree}
	switch {
	case len(keys) == 0:
		c.growth = allPairs
	case equates(r.key, 1):
		c.growth, c.key = toOne, l.key
	case at < 0 && equates(l.key, 0):
		c.growth, c.key = toOne, r.key
	}
	if at >= 0 && g.leaves[at].kind.Half() {
		c.key = l.key
	}
	return c
}
