package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// renameObject binds ALTER ... RENAME of relations, columns, constraints and indexes.
func (b *binder) renameObject(s *ast.RenameStmt) (statement.Statement, error) {
	switch s.RenameType {
	case ast.OBJECT_TABLE, ast.OBJECT_VIEW, ast.OBJECT_MATVIEW, ast.OBJECT_INDEX,
		ast.OBJECT_SEQUENCE:
		if st, err := b.renameIndex(s); st != nil || err != nil {
			return st, err
		}
		return b.applyRename(s, s.RenameType, func(c *alteration) error {
			c.next.Name = s.Newname
			return nil
		})
	case ast.OBJECT_COLUMN:
		return b.applyRename(s, s.RelationType, func(c *alteration) error { return c.renameColumn(s) })
	case ast.OBJECT_FUNCTION, ast.OBJECT_AGGREGATE:
		if b.rules.Supports(feature.FunctionDependencies) {
			return b.moveFunction(s.Object, "", s.Newname)
		}
	case ast.OBJECT_PROCEDURE, ast.OBJECT_ROUTINE:
		if b.rules.Supports(feature.Routines) {
			return b.moveFunction(s.Object, "", s.Newname)
		}
	case ast.OBJECT_TRIGGER:
		if b.rules.Supports(feature.Triggers) {
			return b.renameTrigger(s)
		}
	case ast.OBJECT_TYPE, ast.OBJECT_DOMAIN:
		if b.namesType(s.RenameType) && b.rules.Supports(feature.EnumRenames) {
			return b.moveEnum(s.Object, "", s.Newname)
		}
	case ast.OBJECT_ATTRIBUTE:
		if b.rules.Supports(feature.UserTypes) {
			return b.renameAttribute(s)
		}
	case ast.OBJECT_DOMCONSTRAINT:
		if b.rules.Supports(feature.UserTypes) {
			return b.renameDomainConstraint(s)
		}
	case ast.OBJECT_POLICY:
		if b.rules.Supports(feature.Policies) {
			return b.editPolicies("ALTER POLICY", s.Relation, s.MissingOk, func(p *policies) error {
				return p.rename(s.Subname, s.Newname)
			})
		}
	case ast.OBJECT_TABCONSTRAINT:
		return b.applyRename(s, ast.OBJECT_TABLE, func(c *alteration) error {
			return c.renameConstraint(s)
		})
	}
	return nil, b.unsupported(b.raw.Offset, "ALTER "+s.RenameType.String()+" ... RENAME is",
		"Create one with the new name, and move the contents and users of the old one to it.")
}

// applyRename applies a rename to a new definition of the relation that s names.
func (b *binder) applyRename(
	s *ast.RenameStmt, kind ast.ObjectType, apply func(c *alteration) error,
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
func (b *binder) renameIndex(s *ast.RenameStmt) (statement.Statement, error) {
	in, name, err := b.resolveName(s.Relation)
	if err != nil || in.Lookup(name) != nil {
		return nil, nil
	}
	x := in.LookupIndex(name)
	switch {
	case x != nil && s.RenameType != ast.OBJECT_INDEX && s.RenameType != ast.OBJECT_TABLE &&
		!b.rules.Has(legacy.RelationKindUnchecked):
		return nil, b.errorf(s.Relation.Location(), stateWrongObject, "%q is an index", name)
	case x != nil:
		return &statement.RenameIndex{Index: x.ID, Name: s.Newname}, nil
	case s.RenameType != ast.OBJECT_INDEX:
		return nil, nil
	}
	for _, r := range in.All() { // a primary key's index is named after the constraint
		if r.Kind == catalog.Table && catalog.KeyName(r) == name && in.Visible(r) {
			s.Relation, s.Subname = &ast.RangeVar{SchemaName: s.Relation.SchemaName, RelName: r.Name}, name
			return b.applyRename(s, ast.OBJECT_INDEX, func(c *alteration) error {
				return c.renameConstraint(s)
			})
		}
	}
	if s.MissingOk {
		b.notice("00000", "relation \""+name+"\" does not exist, skipping", "")
		return &statement.RenameIndex{}, nil
	}
	return nil, b.noRelation(s.Relation)
}

func (c *alteration) renameColumn(s *ast.RenameStmt) error {
	i, err := c.column(s.Subname)
	if err != nil {
		return err
	}
	if columnNamed(c.next.Columns, s.Newname) >= 0 {
		return c.b.errorf(c.at, stateDuplicateColumn, "column %q of relation %q already exists",
			s.Newname, c.next.Name)
	}
	c.next.Columns[i].Name = s.Newname
	for k := range c.next.Checks {
		c.reprint(&c.next.Checks[k])
	}
	return nil
}

func (c *alteration) renameConstraint(s *ast.RenameStmt) error {
	if !c.next.TakesConstraint(s.Newname) {
		return c.b.errorf(c.at, "42710", "constraint %q for relation %q already exists", s.Newname,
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
			renameTemplate(c.next, s.Subname, s.Newname)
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
	return c.b.errorf(c.at, stateNoObject, "constraint %q for table %q does not exist", s.Subname,
		c.next.Name)
}

// setSchema binds ALTER ... SET SCHEMA.
func (b *binder) setSchema(s *ast.AlterObjectSchemaStmt) (statement.Statement, error) {
	if b.namesFunction(s.ObjectType) && b.rules.Supports(feature.FunctionDependencies) {
		return b.moveFunction(s.Object, s.NewSchema, "")
	}
	if b.namesType(s.ObjectType) && b.rules.Supports(feature.EnumRenames) {
		return b.moveEnum(s.Object, s.NewSchema, "")
	}
	switch s.ObjectType {
	case ast.OBJECT_TABLE, ast.OBJECT_VIEW, ast.OBJECT_MATVIEW, ast.OBJECT_SEQUENCE:
	default:
		return nil, b.unsupported(b.raw.Offset, "ALTER "+s.ObjectType.String()+" ... SET SCHEMA is",
			"Create it in the other schema too, and let its users refer to that one.")
	}
	c, err := b.begin(s.Relation, s.ObjectType, s.MissingOk)
	if err != nil {
		return nil, err
	}
	if c.old == nil {
		return c.st, nil
	}
	if c.next.Schema, err = b.creationSchema(s.NewSchema, c.at); err != nil {
		return nil, err
	}
	return c.end()
}
