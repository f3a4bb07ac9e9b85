package dml

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// ModifyingCTE binds a data-modifying statement in WITH. References to the CTE read its RETURNING
// rows.
func (b *Binder) ModifyingCTE(c *ast.CommonTableExpr, s *scope.WithQuery) error {
	switch {
	case !b.Options.Programs:
		return b.Unsupported(c.Location(), "statements that change data in WITH are", "")
	case b.TopWith == nil || !slices.Contains(b.TopWith.Ctes.Items, ast.Node(c)):
		return b.Errorf(c.Location(), scope.StateUnsupported,
			"WITH clause containing a data-modifying statement must be at the top level")
	}
	if err := b.CountFrom(1, c.Location()); err != nil {
		return err
	}
	before := b.With
	if s.Scope != nil { // WITH RECURSIVE
		b.With = s.Scope
	}
	s.Binding = &scope.Recursion{Name: s.Name}
	st, err := b.modifyingStatement(c)
	b.With, s.Binding = before, nil
	if err != nil {
		return err
	}
	if err := b.checkStreamInsert(st, s.Name, c.Location()); err != nil {
		return err
	}
	part := &statement.Part{Statement: st}
	b.Parts = append(b.Parts, part)
	s.Pending = nil
	r := statement.Returns(st)
	if s.NoReturning = r == nil; s.NoReturning {
		s.Node = scope.OneRow()
		return nil
	}
	names := make([]string, len(r.Columns))
	for i, f := range r.Columns {
		names[i] = f.Name
	}
	given := b.NewGiven(r.Columns)
	s.Node, part.Number = given, given.Number
	s.Cols, err = b.ColumnAliases(c.Ctename, names, c.Aliascolnames, c.Location())
	return err
}

// checkStreamInsert rejects an INSERT into a stream that is in a CTE, or in a statement with
// data-modifying CTEs. Stream rows are sent as signed batches, not as statements.
func (b *Binder) checkStreamInsert(st statement.Statement, with string, at int) error {
	ins, ok := st.(*statement.Insert)
	if !ok || ins.Kind != catalog.Stream || with == "" && len(b.Parts) == 0 {
		return nil
	}
	return b.Unsupported(at, "INSERT into a stream combined with a data-modifying WITH is",
		"Insert the rows with a separate statement in the same transaction.")
}

// modifyingStatement binds the INSERT, UPDATE or DELETE of a CTE.
func (b *Binder) modifyingStatement(c *ast.CommonTableExpr) (statement.Statement, error) {
	override := b.override
	defer func() { b.override = override }()
	switch s := c.Ctequery.(type) {
	case *ast.InsertStmt:
		return b.Insert(s)
	case *ast.UpdateStmt:
		return b.Update(s)
	case *ast.DeleteStmt:
		return b.DeleteRow(s)
	}
	return nil, b.Unsupported(c.Location(), "this statement in WITH is", "")
}
