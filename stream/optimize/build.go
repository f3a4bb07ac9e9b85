package optimize

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
)

// maxProjected is the number of leaves up to which a projection follows each join, so that pruning
// can drop columns between joins. More would approach plan.MaxDepth.
const maxProjected = 24

// built is a plan for a set of leaves, with the graph's column for each of its columns.
type built struct {
	node plan.Node
	ids  []int
}

// build returns the plan for a join order, given those of the leaves.
func (m *model) build(t *tree, leaves []plan.Node) built {
	var conds []condition
	var b built
	if t.left == nil {
		at := t.leaves.first()
		b = built{leaves[at], m.leaves[at].ids}
		conds = m.conditions(func(c condition) bool { return c.needs == t.leaves })
	} else {
		l, r := m.build(t.left, leaves), m.build(t.right, leaves)
		conds = m.conditions(func(c condition) bool { return c.appliesAt(t.left.leaves, t.right.leaves) })
		if at := m.dependent(t.right.leaves); at >= 0 {
			b = joinOf(m.leaves[at].kind, l, r, m.leaves[at].keys, m.leaves[at].residual)
		} else {
			b, conds = m.innerJoin(t, l, r, conds)
		}
	}
	for len(conds) > 0 {
		var stage []expr.Expr
		stage, conds = firstStage(conds)
		b.node = &plan.Filter{Input: b.node, Pred: within(allOf(stage), b.ids)}
	}
	if len(m.leaves) <= maxProjected {
		b.node = pick(b.node, upTo(len(b.ids)))
	}
	return b
}

// conditions returns the conditions that match, in the order of their stages.
func (g *graph) conditions(match func(condition) bool) (out []condition) {
	for _, c := range g.conds {
		if match(c) {
			out = append(out, c)
		}
	}
	slices.SortStableFunc(out, func(a, b condition) int { return a.stage - b.stage })
	return out
}

// firstStage splits off the predicates of the first stage. Stages cannot share a conjunction,
// because AND goes on evaluating after a NULL.
func firstStage(conds []condition) (preds []expr.Expr, rest []condition) {
	for _, c := range conds {
		if c.stage == conds[0].stage {
			preds = append(preds, c.pred)
		}
	}
	return preds, conds[len(preds):]
}

// innerJoin joins the sides of t, and returns the conditions that must follow the join.
func (m *model) innerJoin(t *tree, l, r built, conds []condition) (built, []condition) {
	var keys [][2]int
	for _, c := range m.classes {
		if c.leaves&t.left.leaves != 0 && c.leaves&t.right.leaves != 0 {
			left, _ := m.member(c, t.left.leaves)
			right, _ := m.member(c, t.right.leaves)
			keys = append(keys, [2]int{left, right})
		}
	}
	conds = slices.DeleteFunc(conds, func(c condition) bool {
		left, right, ok := m.key(c.pred, t.left.leaves)
		if ok {
			keys = append(keys, [2]int{left, right})
		}
		return ok
	})
	residual, rest := firstStage(conds)
	return joinOf(plan.InnerJoin, l, r, keys, residual), rest
}

func joinOf(kind plan.JoinKind, l, r built, keys [][2]int, residual []expr.Expr) built {
	j, ids := &plan.Join{Kind: kind, Left: l.node, Right: r.node}, slices.Concat(l.ids, r.ids)
	for _, key := range keys {
		j.LeftKeys = append(j.LeftKeys, slices.Index(l.ids, key[0]))
		j.RightKeys = append(j.RightKeys, slices.Index(r.ids, key[1]))
	}
	if len(residual) > 0 {
		j.Residual = within(allOf(residual), ids)
	}
	if kind.Half() {
		ids = l.ids
	}
	return built{j, ids}
}

// as returns the given columns of the graph, with the names and visibility of fields.
func (b built) as(ids []int, fields []plan.Field) plan.Node {
	p := &plan.Project{Input: b.node}
	for i, f := range fields {
		p.Exprs = append(p.Exprs, expr.Column{Index: slices.Index(b.ids, ids[i]), T: f.Type})
		p.Names, p.Hide = append(p.Names, f.Name), append(p.Hide, f.Hidden)
	}
	return p
}
