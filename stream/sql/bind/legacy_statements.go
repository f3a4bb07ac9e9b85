package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// legacyStatement binds a kind of statement that the protocol version lacks; see since. It rejects
// all but the few forms that version 1 knows.
func (b *binder) legacyStatement(tree ast.Stmt) (statement.Statement, error) {
	switch s := tree.(type) {
	case *ast.SelectStmt: // with INTO
		b.topWith = s.WithClause
		return b.selectStatement(s)
	case *ast.CreateTableAsStmt:
		return b.createView(s)
	case *ast.ViewStmt:
		return nil, b.unsupported(b.raw.Offset, "CREATE VIEW is",
			"Use CREATE MATERIALIZED VIEW: its rows are kept up to date and can be proven.")
	case *ast.AlterTableStmt: // as limited as ALTER STREAM
		return b.alterTable(s)
	case *ast.DropStmt:
		return nil, b.unsupported(b.raw.Offset, "DROP "+s.RemoveType.String()+" is", hintUpgrade)
	case *ast.CreateSchemaStmt: // applications send this, and every network has the schema public
		if s.IfNotExists && s.Schemaname == catalog.PublicName &&
			!b.rules.Has(legacy.DriverStatementsRejected) {
			return b.createSchema(s)
		}
	}
	return nil, b.unknownStatement()
}

// legacyWithStorage binds a statement as written, without feature.StorageParameters. found is set
// if it has any.
func (b *binder) legacyWithStorage(found bool) (statement.Statement, error) {
	st, err := b.bindStatement()
	if err == nil || !found {
		return st, err
	}
	e := b.asError(err)
	e.Hint = "Storage parameters need protocol version 3. Omit them: they have no effect."
	return nil, e
}

// privilegesV1 is privileges without feature.PrivilegesByKind.
func (b *binder) privilegesV1(list *ast.NodeList) ([]statement.Privilege, error) {
	names := map[string]statement.Privilege{
		"insert": statement.PrivInsert, "select": statement.PrivSelect,
		"update": statement.PrivUpdate, "delete": statement.PrivDelete,
	}
	if !HasItems(list) {
		return []statement.Privilege{
			statement.PrivInsert, statement.PrivSelect, statement.PrivUpdate, statement.PrivDelete,
		}, nil
	}
	return b.namedPrivileges(list, names, "The privileges are INSERT, SELECT, UPDATE and DELETE.")
}

// legacyLimitsVarchar is limitsVarchar with legacy.RetypeDropsLengthCheck: it looks only at the
// form.
func legacyLimitsVarchar(r *catalog.Relation, k catalog.Check) bool {
	e, _, err := expr.DecodeExpr(k.Expr)
	if err != nil || !strings.HasSuffix(k.Name, "_check") {
		return false
	}
	cols := expr.Columns(e)
	return len(cols) == 1 && strings.HasPrefix(k.SQL,
		"(length("+parse.QuoteIdent(r.Columns[cols[0]].Name)+") <= ")
}

// legacyRecordField is recordField with legacy.RecordFieldsLoseJSON.
func legacyRecordField(object, key ast.Node, t value.Type, at int) ast.Node {
	op := "->>"
	if t.Kind == value.JSONB {
		op = "->"
	}
	return ast.NewA_Expr(ast.AEXPR_OP, ast.NewNodeList(ast.NewString(op)), object, key, at)
}
