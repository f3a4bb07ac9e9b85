package alter

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/ddl"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// Rename binds ALTER ... RENAME of relations, columns, constraints and indexes.
func (b *Binder) Rename(s *ast.RenameStmt) (statement.Statement, error) {
	switch s.RenameType {
	case ast.OBJECT_TABLE, ast.OBJECT_VIEW, ast.OBJECT_MATVIEW, ast.OBJECT_INDEX,
		ast.OBJECT_SEQUENCE:
		if st, err := b.renameIndex(s); st != nil || err != nil {
			return st, err
		}
		return b.applyRename(s, s.RenameType, func(c *change) error {
			c.next.Name = s.Newname
			return nil
		})
	case ast.OBJECT_COLUMN:
		return b.applyRename(s, s.RelationType, func(c *change) error { return c.renameColumn(s) })
	case ast.OBJECT_FUNCTION, ast.OBJECT_AGGREGATE:
		if b.Options.CompleteViews && b.NamesFunction(s.RenameType) {
			return b.MoveFunction(s.Object, "", s.Newname)
		}
	case ast.OBJECT_TABCONSTRAINT:
		return b.applyRename(s, ast.OBJECT_TABLE, func(c *change) error { return c.renameConstraint(s) })
	}
	return nil, b.Unsupported(b.Raw.Offset, "this kind of RENAME is", "")
}

// applyRename applies a rename to a new definition of the relation that s names.
func (b *Binder) applyRename(
	s *ast.RenameStmt, kind ast.ObjectType, apply func(c *change) error,
) (statement.Statement, error) {
	c, err := b.begin(s.Relation, kind, s.MissingOk)
	if err != nil {
		return nil, err
	}
	if c.old == nil {
		return c.st, nil
	}
	if err := apply(c); err != nil {
		return nil, err
	}
	return c.end()
}

// renameIndex binds the renaming of an index, for which ALTER TABLE may also be used. It returns
// nil if the name does not refer to an index.
func (b *Binder) renameIndex(s *ast.RenameStmt) (statement.Statement, error) {
	in, name, err := b.ResolveName(s.Relation)
	if err != nil || in.Lookup(name) != nil {
		return nil, nil
	}
	x := in.LookupIndex(name)
	switch {
	case x != nil:
		return &statement.RenameIndex{Index: x.ID, Name: s.Newname}, nil
	case s.RenameType != ast.OBJECT_INDEX:
		return nil, nil
	}
	for _, r := range in.All() { // a primary key's index is named after the constraint
		if r.Kind == catalog.Table && catalog.KeyName(r) == name && in.Visible(r) {
			s.Relation, s.Subname = &ast.RangeVar{SchemaName: s.Relation.SchemaName, RelName: r.Name}, name
			return b.applyRename(s, ast.OBJECT_INDEX, func(c *change) error { return c.renameConstraint(s) })
		}
	}
	if s.MissingOk {
		b.Notice("00000", "relation \""+name+"\" does not exist, skipping", "")
		return &statement.RenameIndex{}, nil
	}
	return nil, b.NoRelation(s.Relation)
}

func (c *change) renameColumn(s *ast.RenameStmt) error {
	i, err := c.column(s.Subname)
	if err != nil {
		return err
	}
	if ddl.ColumnNamed(c.next.Columns, s.Newname) >= 0 {
		return c.Errorf(c.at, scope.StateDuplicateColumn, "column %q of relation %q already exists",
			s.Newname, c.next.Name)
	}
	c.next.Columns[i].Name = s.Newname
	for k := range c.next.Checks {
		c.reprint(&c.next.Checks[k])
	}
	return nil
}

func (c *change) renameConstraint(s *ast.RenameStmt) error {
	if !c.next.TakesConstraint(s.Newname) {
		return c.Errorf(c.at, "42710", "constraint %q for relation %q already exists", s.Newname,
			c.next.Name)
	}
	c.moveConstraintComment(s.Subname, s.Newname)
	if key, _ := c.next.PrimaryKey(); key == s.Subname && c.next.RowNumber() < 0 {
		c.next.KeyName = s.Newname
		return nil
	}
	for i := range c.next.Checks {
		if c.next.Checks[i].Name == s.Subname {
			c.next.Checks[i].Name = s.Newname
			ddl.RenameTemplate(c.next, s.Subname, s.Newname)
			return nil
		}
	}
	for i := range c.next.Uniques {
		if c.next.Uniques[i].Name == s.Subname {
			c.next.Uniques[i].Name = s.Newname
			return nil
		}
	}
	for i := range c.next.References {
		if c.next.References[i].Name == s.Subname {
			c.next.References[i].Name = s.Newname
			return nil
		}
	}
	return c.Errorf(c.at, scope.StateNoObject, "constraint %q for table %q does not exist", s.Subname,
		c.next.Name)
}

// SetSchema binds ALTER ... SET SCHEMA.
func (b *Binder) SetSchema(s *ast.AlterObjectSchemaStmt) (statement.Statement, error) {
	if b.NamesFunction(s.ObjectType) && b.Options.CompleteViews {
		return b.MoveFunction(s.Object, s.NewSchema, "")
	}
	switch s.ObjectType {
	case ast.OBJECT_TABLE, ast.OBJECT_VIEW, ast.OBJECT_MATVIEW, ast.OBJECT_SEQUENCE:
	default:
		return nil, b.Unsupported(b.Raw.Offset, "SET SCHEMA for this kind of object is", "")
	}
	c, err := b.begin(s.Relation, s.ObjectType, s.MissingOk)
	if err != nil {
		return nil, err
	}
	if c.old == nil {
		return c.st, nil
	}
	if c.next.Schema, err = b.CreationSchema(s.NewSchema, c.at); err != nil {
		return nil, err
	}
	return c.end()
}
