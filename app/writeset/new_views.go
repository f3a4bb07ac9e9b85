package writeset

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
)

// expandNewViews replaces each scan of a materialized view that the transaction has created with
// the view's query. Such a view is backfilled only after the transaction, so this lets the
// transaction read the rows that it will have.
func (s *State) expandNewViews(m *cost.Meter, p plan.Node) plan.Node {
	if n, ok := p.(*plan.Scan); ok {
		return s.expandNewView(m, n)
	}
	children := p.Children()
	for i, c := range children {
		if now := s.expandNewViews(m, c); now != c {
			in := append(children[:i:i], now)
			for _, c := range children[i+1:] {
				in = append(in, s.expandNewViews(m, c))
			}
			return p.With(in)
		}
	}
	return p
}

func (s *State) expandNewView(m *cost.Meter, n *plan.Scan) plan.Node {
	r := s.relations[n.Relation]
	if r == nil || r.Def.Kind != catalog.View || s.X.Status[n.Relation] != nil {
		return n
	}
	if !s.X.Rules.Has(legacy.NewViewReadsReplacedColumns) &&
		slices.ContainsFunc(r.Def.Inputs, s.changesColumns) {
		return n // it is reported as being backfilled
	}
	query := m.Decode(r.Def.Plan)
	plan.Link(query, s.Catalog().Blob)
	out := &plan.Project{Input: s.expandNewViews(m, query)}
	for i, c := range n.Columns {
		f := n.Fields[i]
		out.Exprs = append(out.Exprs, expr.Column{Index: c, T: f.Type})
		out.Names, out.Hide = append(out.Names, f.Name), append(out.Hide, f.Hidden)
	}
	return out
}

// changesColumns reports whether a view is being replaced by a query with other columns. New views
// are bound against those, which its current rows do not have.
func (s *State) changesColumns(view uint32) bool {
	next := s.Catalog().ByID(catalog.SuccessorOf(view))
	old := s.Catalog().ByID(view)
	return next != nil && (next.Reshapes(old) || !slices.EqualFunc(next.Columns, old.Columns,
		func(a, b catalog.Column) bool { return a.Name == b.Name && a.Type == b.Type }))
}
