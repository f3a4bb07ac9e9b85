package ddl

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// CreateTable binds CREATE TABLE.
func (b *Binder) CreateTable(s *ast.CreateStmt) (statement.Statement, error) {
	r, exists, err := b.NewDefinition(s.Relation, catalog.Table, s.IfNotExists)
	if err != nil || exists {
		return &statement.CreateTable{Relation: r, Exists: exists}, err
	}
	if err := b.OnCommit(s.OnCommit, r, s.Relation.Location()); err != nil {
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
		if b.Options.Programs && sh.keyName != r.Name+"_pkey" {
			r.KeyName = sh.keyName
		}
	case b.Options.Programs:
		r.NumberRows()
	default:
		return nil, b.Unsupported(s.Relation.Location(), "a table without PRIMARY KEY is",
			"Declare a PRIMARY KEY, or use CREATE STREAM for rows that are only ever added.")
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
	if err := b.CheckDefinition(r, s.Relation.Location()); err != nil {
		return nil, err
	}
	return &statement.CreateTable{Relation: r, Indexes: sh.indexes, Servers: servers}, nil
}

// OnCommit binds the ON COMMIT clause of a table.
func (b *Binder) OnCommit(do ast.OnCommitAction, r *catalog.Relation, at int) error {
	if do != ast.ONCOMMIT_NOOP && r.Schema != catalog.Temporary {
		return b.Errorf(at, scope.StateBadTable, "ON COMMIT can only be used on temporary tables")
	}
	switch do {
	case ast.ONCOMMIT_DELETE_ROWS:
		b.AtCommit = statement.DeleteRows
	case ast.ONCOMMIT_DROP:
		b.AtCommit = statement.DropTable
	}
	return nil
}
