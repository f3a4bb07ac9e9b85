package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// createTable binds CREATE TABLE.
func (b *binder) createTable(s *ast.CreateStmt) (statement.Statement, error) {
	r, exists, err := b.newDefinition(s.Relation, catalog.Table, s.IfNotExists)
	if err != nil || exists {
		return &statement.CreateTable{Relation: r, Exists: exists}, err
	}
	if err := b.onCommit(s.OnCommit, r, s.Relation.Location()); err != nil {
		return nil, err
	}
	if err := b.tableOptions(s, r); err != nil {
		return nil, err
	}
	sh, err := b.shape(s, r)
	if err != nil {
		return nil, err
	}
	switch {
	case sh.key != nil:
		r.Key = sh.key
		if sh.keyName == "" && !b.rules.Has(legacy.ConstraintNamesTooLong) {
			sh.keyName = chooseName(r.Name, "", "pkey", func(string) bool { return false })
		}
		if b.rules.Supports(feature.Constraints) && sh.keyName != r.Name+"_pkey" {
			r.KeyName = sh.keyName
		}
	case !b.rules.Supports(feature.KeylessTables):
		return nil, b.unsupported(s.Relation.Location(), "a table without PRIMARY KEY is",
			"Declare a PRIMARY KEY, or use CREATE STREAM for rows that are only ever added.")
	default:
		r.NumberRows()
	}
	if err := b.bindExprs(r, sh); err != nil {
		return nil, err
	}
	if err := b.bindConstraints(r, sh.constraints); err != nil {
		return nil, err
	}
	servers, err := b.link(r)
	if err != nil {
		return nil, err
	}
	if err := b.checkDefinition(r, s.Relation.Location()); err != nil {
		return nil, err
	}
	return &statement.CreateTable{Relation: r, Indexes: sh.indexes, Servers: servers}, nil
}

// onCommit binds the ON COMMIT clause of a table.
func (b *binder) onCommit(do ast.OnCommitAction, r *catalog.Relation, at int) error {
	if do != ast.ONCOMMIT_NOOP && r.Schema != catalog.Temporary {
		return b.errorf(at, stateBadTable, "ON COMMIT can only be used on temporary tables")
	}
	switch do {
	case ast.ONCOMMIT_DELETE_ROWS:
		b.info.AtCommit = statement.DeleteRows
	case ast.ONCOMMIT_DROP:
		b.info.AtCommit = statement.DropTable
	}
	return nil
}
