package rewrite

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
)

// postponeBlobs evaluates the models and modules in a select list only for the rows that LIMIT
// keeps, as PostgreSQL does with expensive functions. Without it, explaining one row would explain
// them all.
func postponeBlobs(n plan.Node) plan.Node {
	s, ok := n.(*plan.Sort)
	if !ok || s.Limit < 0 {
		return n
	}
	p, ok := s.Input.(*plan.Project)
	if !ok || !slices.ContainsFunc(p.Exprs, runsBlob) || slices.ContainsFunc(p.Exprs, expr.Draws) {
		return n
	}
	below, above := &plan.Project{Input: p.Input}, *p
	for i, f := range p.Input.Schema() {
		below.Exprs = append(below.Exprs, expr.Column{Index: i, T: f.Type})
		below.Names = append(below.Names, f.Name)
	}
	top := &plan.TopN{Input: below, Limit: s.Limit, Offset: s.Offset}
	if s.Ties {
		top.Kind = plan.Rank
	}
	above.Input, above.Exprs = top, slices.Clone(p.Exprs)
	for _, k := range s.Keys {
		key := expr.Column{Index: len(below.Exprs), T: p.Exprs[k.Col].Type()}
		below.Exprs = append(below.Exprs, p.Exprs[k.Col])
		below.Names = append(below.Names, p.Names[k.Col])
		above.Exprs[k.Col], k.Col = key, key.Index
		top.Keys = append(top.Keys, k)
	}
	if !slices.ContainsFunc(above.Exprs, runsBlob) || len(below.Exprs) > plan.MaxColumns {
		return n
	}
	return &plan.Sort{Input: &above, Keys: s.Keys, Limit: -1}
}

func runsBlob(e expr.Expr) (found bool) {
	expr.Blobs(e, func(*expr.Blob) { found = true })
	return found
}
