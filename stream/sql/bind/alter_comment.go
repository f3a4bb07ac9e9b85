package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// commentable lists the kinds of objects whose comments are stored: relations and their parts.
var commentable = []ast.ObjectType{
	ast.OBJECT_TABLE, ast.OBJECT_VIEW, ast.OBJECT_MATVIEW, ast.OBJECT_COLUMN, ast.OBJECT_INDEX,
	ast.OBJECT_TABCONSTRAINT,
}

// comment binds COMMENT ON. Comments are stored in the definition of a relation or a function.
func (b *binder) comment(s *ast.CommentStmt) (statement.Statement, error) {
	onCode := b.rules.Supports(feature.Routines) &&
		(b.namesFunction(s.Objtype) || s.Objtype == ast.OBJECT_TRIGGER)
	onType := b.rules.Supports(feature.UserTypes) &&
		(b.namesType(s.Objtype) || s.Objtype == ast.OBJECT_DOMCONSTRAINT)
	onSequence := s.Objtype == ast.OBJECT_SEQUENCE && !b.rules.Has(legacy.CommentTargetUnchecked)
	if !onCode && !onType && !onSequence && !slices.Contains(commentable, s.Objtype) {
		b.notice("01000", "this comment is not stored",
			"Only comments on tables, views, columns, indexes and constraints are stored.")
		return &statement.Release{What: "COMMENT"}, b.checkCommented(s)
	}
	if len(s.Comment) > catalog.MaxCommentBytes {
		return nil, b.limitf(b.raw.Offset, stateProgramLimit, "a comment can have at most %d bytes",
			catalog.MaxCommentBytes)
	}
	if onCode {
		return b.commentCode(s.Object, strings.ToValidUTF8(s.Comment, ""))
	}
	if onType {
		return b.commentOnType(s)
	}
	list, _ := s.Object.(*ast.NodeList)
	parts, _ := NameParts(list)
	of, last := parts, ""
	if s.Objtype == ast.OBJECT_COLUMN || s.Objtype == ast.OBJECT_TABCONSTRAINT {
		if len(parts) < 2 {
			return nil, b.errorf(b.raw.Offset, stateSyntax, "column name must be qualified")
		}
		of, last = parts[:len(parts)-1], parts[len(parts)-1]
	}
	rv := &ast.RangeVar{RelName: of[len(of)-1]}
	if len(of) > 1 {
		rv.SchemaName = of[len(of)-2]
	}
	c := catalog.Comment{Text: s.Comment}
	if s.Objtype == ast.OBJECT_INDEX {
		return b.commentIndex(rv, c)
	}
	r, err := b.relation(rv)
	if err != nil && s.Objtype == ast.OBJECT_COLUMN && b.rules.Supports(feature.UserTypes) {
		if t, _, missing := b.typeToAlter(namesOf(rv), catalog.Composite); missing == nil {
			r, err = t, nil
		}
	}
	if err != nil {
		return nil, err
	}
	if word := commentKinds[s.Objtype]; word != 0 && r.Kind != word {
		return nil, b.errorf(b.raw.Offset, stateWrongObject, "%q is not a %s", r.Name,
			kindWord(word))
	}
	switch s.Objtype {
	case ast.OBJECT_COLUMN:
		i := columnNamed(r.Columns, last)
		if i < 0 {
			return nil, b.errorf(b.raw.Offset, stateNoColumn,
				"column %q of relation %q does not exist", last, r.Name)
		}
		c.On, c.Number = catalog.OnColumn, uint32(i)
	case ast.OBJECT_TABCONSTRAINT:
		if r.TakesConstraint(last) {
			return nil, b.errorf(b.raw.Offset, stateNoObject,
				"constraint %q for table %q does not exist", last, r.Name)
		}
		c.On, c.Name = catalog.OnConstraint, last
	}
	return commentOn(r, c), nil
}

// checkCommented rejects a comment on a schema or a policy that does not exist. Sessions check the
// other objects whose comments are not stored.
func (b *binder) checkCommented(s *ast.CommentStmt) (err error) {
	switch name, _ := s.Object.(*ast.String); {
	case b.rules.Has(legacy.CommentTargetUnchecked):
	case s.Objtype == ast.OBJECT_SCHEMA && name.SVal != "pg_catalog" &&
		name.SVal != "information_schema":
		_, err = b.schema(name.SVal, b.raw.Offset)
	case s.Objtype == ast.OBJECT_POLICY:
		policy, table := objectOnTable(s.Object.(*ast.NodeList))
		_, err = b.editPolicies("COMMENT", table, false, func(p *policies) error {
			_, err := p.find(policy)
			return err
		})
	}
	return err
}

// commentCode binds a comment on a function or a trigger.
func (b *binder) commentCode(object ast.Node, text string) (statement.Statement, error) {
	if list, ok := object.(*ast.NodeList); ok {
		name, table := objectOnTable(list)
		return b.editTriggers("COMMENT", table, false, func(t *triggers) error {
			i, err := t.find(name)
			if err == nil {
				t.list[i].Comment = text
			}
			return err
		})
	}
	old, err := b.functionNamed(object.(*ast.ObjectWithArgs), false)
	if err != nil {
		return nil, err
	}
	f := *old
	f.Options = f.Options.With(catalog.OptionComment, text)
	return &statement.CreateFunction{Function: &f, Replaces: old.ID, Comments: true}, nil
}

// keepComment gives a new definition the comment of the function that it replaces, if any.
func keepComment(f, old *catalog.Function) {
	if old != nil && old.Options.Get(catalog.OptionComment) != "" {
		f.Options = f.Options.With(catalog.OptionComment, old.Options.Get(catalog.OptionComment))
	}
}

// commentKinds maps the object types of COMMENT to relation kinds.
var commentKinds = map[ast.ObjectType]catalog.Kind{
	ast.OBJECT_TABLE: catalog.Table, ast.OBJECT_VIEW: catalog.PlainView,
	ast.OBJECT_MATVIEW: catalog.View, ast.OBJECT_SEQUENCE: catalog.Numbers,
}

func (b *binder) commentIndex(n *ast.RangeVar, c catalog.Comment) (statement.Statement, error) {
	in, name, err := b.resolveName(n)
	if err != nil {
		return nil, err
	}
	x := in.LookupIndex(name)
	if x == nil {
		return nil, b.noRelation(n)
	}
	c.On, c.Number = catalog.OnIndex, x.ID
	return commentOn(b.catalog.ByID(x.Of), c), nil
}

func commentOn(r *catalog.Relation, c catalog.Comment) statement.Statement {
	next := *r
	c.Text = strings.ToValidUTF8(c.Text, "")
	next.Comments = next.Comments.With(c)
	return &statement.Alter{What: "COMMENT", Relation: &next}
}

// moveConstraintComment transfers the comment on a constraint to its new name.
func (c *alteration) moveConstraintComment(from, to string) {
	if !c.b.rules.Has(legacy.RenameLosesComment) {
		text := c.next.Comments.On(catalog.OnConstraint, 0, from)
		c.next.Comments = c.next.Comments.With(
			catalog.Comment{On: catalog.OnConstraint, Name: to, Text: text})
	}
}
