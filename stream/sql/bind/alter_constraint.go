package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

// alterConstraint applies an ALTER TABLE subcommand that changes constraints to the new definition
// r. known is false for other subcommands. validate reports whether existing rows must be
// validated.
func (b *binder) alterConstraint(r *catalog.Relation, c *ast.AlterTableCmd) (
	known, validate bool, err error,
) {
	switch c.Subtype {
	case ast.AT_AddConstraint:
		n, ok := c.Def.(*ast.Constraint)
		switch {
		case !ok:
		case n.Contype == ast.CONSTR_CHECK:
			if err := b.checkNotValid(n); err != nil {
				return true, false, err
			}
			err = b.bindExprs(r, &tableShape{scope: b.rowScope(r), checks: []check{{n, -1}}})
			if err == nil {
				r.Checks[len(r.Checks)-1].NotValid = n.SkipValidation
			}
			return true, !n.SkipValidation, err
		case n.Contype == ast.CONSTR_FOREIGN:
			if err = b.bindConstraints(r, []constraintDecl{{n, -1}}); err == nil {
				r.References[len(r.References)-1].NotValid = n.SkipValidation
			}
			return true, false, err
		case n.Contype == ast.CONSTR_UNIQUE, n.Contype == ast.CONSTR_PRIMARY, b.isExclusion(n):
			return true, n.Contype == ast.CONSTR_PRIMARY, b.bindConstraints(r, []constraintDecl{{n, -1}})
		}
	case ast.AT_ValidateConstraint:
		if b.rules.Supports(feature.NotValid) {
			validate, err = b.validateConstraint(r, c.Name)
			return true, validate, err
		}
	case ast.AT_DropConstraint:
		return true, false, b.dropConstraint(r, c)
	case ast.AT_SetNotNull, ast.AT_DropNotNull:
		return true, c.Subtype == ast.AT_SetNotNull, b.setNotNull(r, c)
	}
	return false, false, nil
}

// checkNotValid rejects NOT VALID in the protocol versions that lack it.
func (b *binder) checkNotValid(n *ast.Constraint) error {
	if !n.SkipValidation || b.rules.Supports(feature.NotValid) {
		return nil
	}
	return b.unsupported(n.Location(), "NOT VALID is",
		"Omit it. Existing rows are always validated when the constraint is added.")
}

// validateConstraint binds VALIDATE CONSTRAINT. verify is the value for statement.Alter.Verify,
// which a foreign key does not need.
func (b *binder) validateConstraint(r *catalog.Relation, name string) (verify bool, _ error) {
	for i, k := range r.Checks {
		if k.Name == name {
			r.Checks[i].NotValid = false
			return k.NotValid, nil
		}
	}
	for i, f := range r.References {
		if f.Name == name {
			r.References[i].NotValid = false
			return false, nil
		}
	}
	if !r.TakesConstraint(name) {
		return false, b.errorf(b.raw.Offset, stateWrongObject,
			"constraint %q of relation %q is not a foreign key or check constraint", name, r.Name)
	}
	return false, b.errorf(b.raw.Offset, stateNoObject,
		"constraint %q of relation %q does not exist", name, r.Name)
}

// setNotNull binds SET NOT NULL and DROP NOT NULL.
func (b *binder) setNotNull(r *catalog.Relation, c *ast.AlterTableCmd) error {
	i := columnNamed(r.Columns, c.Name)
	if i < 0 || r.Columns[i].Hidden {
		return b.errorf(b.raw.Offset, stateNoColumn, "column %q of relation %q does not exist",
			c.Name, r.Name)
	}
	_, key := r.PrimaryKey()
	if c.Subtype == ast.AT_DropNotNull && slices.Contains(key, i) {
		return b.errorf(b.raw.Offset, stateBadTable, "column %q is in a primary key", c.Name)
	}
	r.Columns[i].NotNull = c.Subtype == ast.AT_SetNotNull
	return nil
}

// dropConstraint removes a constraint. As in PostgreSQL, the NOT NULL constraints implied by a
// primary key remain.
func (b *binder) dropConstraint(r *catalog.Relation, c *ast.AlterTableCmd) error {
	for i, x := range r.Checks {
		if x.Name == c.Name {
			r.Checks = slices.Delete(r.Checks, i, i+1)
			return nil
		}
	}
	for i, x := range r.References {
		if x.Name == c.Name {
			r.References = slices.Delete(r.References, i, i+1)
			return nil
		}
	}
	for i, x := range r.Uniques {
		if x.Name == c.Name && !x.Index {
			if err := b.checkUnreferenced(r, &x, "constraint", c.Behavior == ast.DropCascade); err != nil {
				return err
			}
			r.Uniques = slices.Delete(r.Uniques, i, i+1)
			return nil
		}
	}
	if name, _ := r.PrimaryKey(); name == c.Name {
		return b.unsupported(b.raw.Offset, "dropping the primary key declared in CREATE TABLE is",
			"Rows are stored by this key. Copy them into a new table instead.")
	}
	if c.MissingOk {
		b.notice("00000", "constraint \""+c.Name+"\" of relation \""+r.Name+
			"\" does not exist, skipping", "")
		return nil
	}
	return b.errorf(b.raw.Offset, stateNoObject,
		"constraint %q of relation %q does not exist", c.Name, r.Name)
}

// checkUnreferenced rejects dropping a unique constraint or index that a foreign key depends on.
func (b *binder) checkUnreferenced(
	r *catalog.Relation, u *catalog.Unique, what string, cascade bool,
) error {
	if !b.rules.Has(legacy.UnusedUniqueUndroppable) && !servesReferences(r, u) {
		return nil
	}
	for _, child := range b.catalog.ReferredBy(r.ID) {
		if child.ID == r.ID && !b.rules.Has(legacy.UnusedUniqueUndroppable) {
			child = r // without the foreign keys that the statement has dropped
		}
		for _, f := range child.References {
			if f.Parent != r.ID || !u.OnColumns() || !sameColumns(f.To, u.Columns) {
				continue
			}
			if cascade {
				return b.unsupported(b.raw.Offset, "DROP CONSTRAINT ... CASCADE is",
					"Drop constraint "+parse.QuoteIdent(f.Name)+" of table "+parse.QuoteIdent(child.Name)+
						" first.")
			}
			e := b.errorf(b.raw.Offset, stateDependents,
				"cannot drop %s %s on table %s because other objects depend on it", what, u.Name, r.Name)
			e.Detail = "constraint " + f.Name + " on table " + child.Name + " depends on index " + u.Name
			e.Hint = "Use DROP ... CASCADE to drop the dependent objects too."
			return e
		}
	}
	return nil
}

// servesReferences reports whether foreign keys to the columns of u may depend on it, because r has
// no older key on them.
func servesReferences(r *catalog.Relation, u *catalog.Unique) bool {
	for _, o := range r.Uniques {
		if o.ID == u.ID {
			break
		}
		if keyOn(u.Columns)(o) {
			return false
		}
	}
	return u.Where == nil && !sameColumns(r.Key, u.Columns)
}

func sameColumns(x, y []int) bool {
	return slices.Equal(slices.Sorted(slices.Values(x)), slices.Sorted(slices.Values(y)))
}

// uniqueIndex binds CREATE UNIQUE INDEX, and any index on expressions. It returns a new table
// definition with a catalog.Unique that is marked as an index rather than a constraint.
func (b *binder) uniqueIndex(
	s *ast.IndexStmt, r *catalog.Relation, x *catalog.Index, where []byte,
) (
	*catalog.Relation, error,
) {
	if r.Kind != catalog.Table {
		return nil, b.needsVersion3(s.Relation.Location(), "a unique index of a view")
	}
	next := *r
	u := catalog.Unique{Name: x.Name, NullsNotDistinct: s.NullsNotDistinct, Index: true, Where: where}
	if catalog.HasExpression(x.Columns) || // only this form records the calls of a predicate
		b.calledFunctions() != nil && !b.rules.Has(legacy.FunctionCopiesGoStale) {
		b.setKeys(&u, x.Columns)
		u.Calls, u.AllowsDuplicates = b.calledFunctions(), !s.Unique
	} else {
		for _, c := range x.Columns {
			if slices.Contains(u.Columns, c.Column) {
				return nil, b.unsupported(s.Relation.Location(),
					"repeating a column in a unique index is", "Name each column once.")
			}
			u.Columns = append(u.Columns, c.Column)
		}
		if slices.ContainsFunc(x.Columns, func(c catalog.IndexColumn) bool {
			return c.Desc || c.NullsFirst
		}) {
			b.notice("01000", "a unique index on columns is ascending, with NULLs last",
				"To read rows in another order, add an index that is not unique.")
		}
	}
	next.Uniques = append(slices.Clone(r.Uniques), u)
	next.SQL = r.SQL + "; " + b.raw.Canonical
	return &next, nil
}

// checkDropIndex rejects DROP INDEX if a constraint depends on the index.
func (b *binder) checkDropIndex(x *catalog.Index, cascade bool) error {
	r := b.catalog.ByID(x.Of)
	u := r.UniqueBy(x.ID)
	switch {
	case u == nil:
		return nil
	case u.Index:
		return b.checkUnreferenced(r, u, "index", cascade)
	}
	e := b.errorf(b.raw.Offset, stateDependents,
		"cannot drop index %s because constraint %s on table %s requires it", u.Name, u.Name, r.Name)
	e.Hint = "You can drop constraint " + u.Name + " on table " + r.Name + " instead."
	return e
}

// dropReferences returns descriptions of the foreign keys that are dropped together with table r.
// Without cascade, any such key is an error.
func (b *binder) dropReferences(
	r *catalog.Relation, drop map[uint32]*catalog.Relation, cascade bool,
) (dropped []string, err error) {
	for _, child := range b.catalog.ReferredBy(r.ID) {
		for _, f := range child.References {
			if f.Parent != r.ID || drop[child.ID] != nil {
				continue
			}
			what := "constraint " + f.Name + " on table " + child.Name
			if !cascade {
				e := b.errorf(b.raw.Offset, stateDependents,
					"cannot drop table %s because other objects depend on it", r.Name)
				e.Detail = what + " depends on table " + r.Name
				e.Hint = "Use DROP ... CASCADE to drop the dependent objects too."
				return nil, e
			}
			dropped = append(dropped, what)
		}
	}
	return dropped, nil
}
