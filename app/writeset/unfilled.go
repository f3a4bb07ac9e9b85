package writeset

import (
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
)

// unfilled puts the queries of materialized views that the body has made in the place of their
// rows, which come only behind the body. Whoever reads one in it finds what it will have.
func (s *State) unfilled(m *cost.Meter, p plan.Node) plan.Node {
	if n, ok := p.(*plan.Scan); ok {
		return s.unfilledView(m, n)
	}
	children := p.Children()
	for i, c := range children {
		if now := s.unfilled(m, c); now != c {
			in := append(children[:i:i], now)
			for _, c := range children[i+1:] {
				in = append(in, s.unfilled(m, c))
			}
			return p.With(in)
		}
	}
	return p
}

func (s *State) unfilledView(m *cost.Meter, n *plan.Scan) plan.Node {
	r := s.relations[n.Relation]
	if r == nil || r.Def.Kind != catalog.View || s.X.Status[n.Relation] != nil {
		return n
	}
	query := m.Decode(r.Def.Plan)
	out := &plan.Project{Input: s.unfilled(m, query)}
	for i, c := range n.Columns {
		f := n.Fields[i]
		out.Exprs = append(out.Exprs, expr.Column{Index: c, T: f.Type})
		out.Names, out.Hide = append(out.Names, f.Name), append(out.Hide, f.Hidden)
	}
	return out
}
