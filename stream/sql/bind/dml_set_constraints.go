package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// setConstraints binds SET CONSTRAINTS. A name refers to all constraints with that name in the
// first schema of the search path that has any.
func (b *binder) setConstraints(s *ast.ConstraintsSetStmt) (statement.Statement, error) {
	st := &statement.SetConstraints{Deferred: s.Deferred}
	for _, n := range Items(s.Constraints) {
		rv, ok := n.(*ast.RangeVar)
		if !ok {
			continue
		}
		schemas := b.catalog.Path()
		if rv.SchemaName != "" {
			id, ok := b.catalog.SchemaNamed(rv.SchemaName)
			if !ok {
				return nil, b.errorf(rv.Location(), "3F000", "schema %q does not exist", rv.SchemaName)
			}
			schemas = []uint32{id}
		}
		found := false
		for _, in := range schemas {
			for _, r := range b.catalog.All() {
				if r.Schema != in || r.Kind != catalog.Table {
					continue
				}
				id, timing, ok := constraintNamed(r, rv.RelName)
				if !ok {
					continue
				}
				if found = true; timing == catalog.Immediate {
					return nil, b.errorf(rv.Location(), stateWrongObject,
						"constraint %q is not deferrable", rv.RelName)
				}
				st.Constraints = append(st.Constraints, id)
			}
			if found {
				break
			}
		}
		if !found {
			return nil, b.errorf(rv.Location(), stateNoObject, "constraint %q does not exist",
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
	for _, t := range r.Triggers() {
		if t.Constraint && t.Name == name {
			return t.ConstraintID(r.ID), t.Timing, true
		}
	}
	return 0, 0, !r.TakesConstraint(name)
}
