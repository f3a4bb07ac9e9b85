package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// modifyingCTE binds a data-modifying statement in WITH. References to the CTE read its RETURNING
// rows.
func (b *binder) modifyingCTE(c *ast.CommonTableExpr, s *withQuery) error {
	switch {
	case !b.rules.Supports(feature.WritesInWith):
		return b.unsupported(c.Location(), "statements that change data in WITH are",
			"Run them one after another in a transaction.")
	case b.topWith == nil || !slices.Contains(b.topWith.Ctes.Items, ast.Node(c)):
		return b.errorf(c.Location(), stateUnsupported,
			"WITH clause containing a data-modifying statement must be at the top level")
	}
	if err := b.countFrom(1, c.Location()); err != nil {
		return err
	}
	before := b.with
	if s.scope != nil { // WITH RECURSIVE
		b.with = s.scope
	}
	s.binding = &recursion{name: s.name}
	st, err := b.modifyingStatement(c)
	b.with, s.binding = before, nil
	if err != nil {
		return err
	}
	if err := b.checkStreamInsert(st, s.name, c.Location()); err != nil {
		return err
	}
	part := &statement.Part{Statement: st}
	b.info.Parts = append(b.info.Parts, part)
	s.pending = nil
	r := statement.Returns(st)
	if s.noReturning = r == nil; s.noReturning {
		s.node = oneRow()
		return nil
	}
	names := make([]string, len(r.Columns))
	for i, f := range r.Columns {
		names[i] = f.Name
	}
	given := b.newGiven(r.Columns)
	s.node, part.Number = given, given.Number
	s.cols, err = b.columnAliases(c.Ctename, names, c.Aliascolnames, c.Location())
	return err
}

// checkStreamInsert rejects an INSERT into a stream that is in a CTE, or in a statement with
// data-modifying CTEs. Stream rows are sent as signed batches, not as statements.
func (b *binder) checkStreamInsert(st statement.Statement, with string, at int) error {
	ins, ok := st.(*statement.Insert)
	if !ok || ins.Kind != catalog.Stream || with == "" && len(b.info.Parts) == 0 {
		return nil
	}
	return b.unsupported(at, "INSERT into a stream combined with a data-modifying WITH is",
		"Insert the rows with a separate statement in the same transaction.")
}

// modifyingStatement binds the INSERT, UPDATE or DELETE of a CTE.
func (b *binder) modifyingStatement(c *ast.CommonTableExpr) (statement.Statement, error) {
	override := b.override
	defer func() { b.override = override }()
	switch s := c.Ctequery.(type) {
	case *ast.InsertStmt:
		return b.insert(s)
	case *ast.UpdateStmt:
		return b.update(s)
	case *ast.DeleteStmt:
		return b.deleteRow(s)
	}
	return nil, b.unsupported(c.Location(), "MERGE in WITH is",
		"Use SELECT, INSERT, UPDATE or DELETE.")
}
