package dml

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// SetConstraints binds SET CONSTRAINTS. A name refers to all constraints with that name in the
// first schema of the search path that has any.
func (b *Binder) SetConstraints(s *ast.ConstraintsSetStmt) (statement.Statement, error) {
	st := &statement.SetConstraints{Deferred: s.Deferred}
	for _, n := range scope.Items(s.Constraints) {
		rv, ok := n.(*ast.RangeVar)
		if !ok {
			continue
		}
		schemas := b.Catalog.Path()
		if rv.SchemaName != "" {
			id, ok := b.Catalog.SchemaNamed(rv.SchemaName)
			if !ok {
				return nil, b.Errorf(rv.Location(), "3F000", "schema %q does not exist", rv.SchemaName)
			}
			schemas = []uint32{id}
		}
		found := false
		for _, in := range schemas {
			for _, r := range b.Catalog.All() {
				if r.Schema != in || r.Kind != catalog.Table {
					continue
				}
				id, timing, ok := constraintNamed(r, rv.RelName)
				if !ok {
					continue
				}
				if found = true; timing == catalog.Immediate {
					return nil, b.Errorf(rv.Location(), scope.StateWrongObject,
						"constraint %q is not deferrable", rv.RelName)
				}
				st.Constraints = append(st.Constraints, id)
			}
			if found {
				break
			}
		}
		if !found {
			return nil, b.Errorf(rv.Location(), scope.StateNoObject, "constraint %q does not exist",
				rv.RelName)
		}
	}
	return st, nil
}

func constraintNamed(r *catalog.Relation, name string) (id uint32, t catalog.Timing, ok bool) {
	for _, u := range r.Uniques {
		if u.Name == name && !u.Index {
			return u.ID, u.Timing, true
		}
	}
	for _, f := range r.References {
		if f.Name == name {
			return f.ID, f.Timing, true
		}
	}
	return 0, 0, !r.TakesConstraint(name)
}
