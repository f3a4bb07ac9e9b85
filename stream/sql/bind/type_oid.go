package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/value"
)

// A column of type oid is a bigint, as in the system catalogs, with a CHECK constraint.

// namesOID reports whether t is oid or an array of it. A user's type of that name takes precedence.
func (b *binder) namesOID(t *ast.TypeName) bool {
	parts, _ := NameParts(t.Names)
	if !b.rules.Supports(feature.OIDColumns) ||
		!slices.Equal(parts, []string{"oid"}) && !slices.Equal(parts, []string{"pg_catalog", "oid"}) {
		return false
	}
	_, err := b.typeName(t)
	return err != nil
}

// asBigint returns t with bigint in place of its element type.
func asBigint(t *ast.TypeName) *ast.TypeName {
	out := *t
	out.Names = ast.NewNodeList(ast.NewString("pg_catalog"), ast.NewString("int8"))
	return &out
}

// oidCheck returns the constraint that keeps a column, or its elements, in the range of oid.
func oidCheck(c *ast.ColumnDef) *ast.Constraint {
	at, kind := c.Location(), ast.AEXPR_OP
	if HasItems(c.TypeName.ArrayBounds) {
		kind = ast.AEXPR_OP_ALL
	}
	compare := func(bound, op string) ast.Node {
		return ast.NewA_Expr(kind, ast.NewNodeList(ast.NewString(op)),
			ast.NewA_Const(ast.NewString(bound), at), ast.NewColumnRef(ast.NewString(c.Colname)), at)
	}
	bounds := ast.NewNodeList(compare("0", "<="), compare("4294967295", ">="))
	return &ast.Constraint{Contype: ast.CONSTR_CHECK, RawExpr: ast.NewBoolExpr(ast.AND_EXPR, bounds)}
}

// uncheckedOID resolves oid in a place that gets no oidCheck.
func (b *binder) uncheckedOID(t *ast.TypeName) (value.Type, error) {
	b.legacyOIDNotice()
	if err := b.refuseMisread(legacy.OIDColumnsUnchecked, t.Location(), "type oid here is",
		"Use bigint."); err != nil {
		return noType, err
	}
	return b.typeName(asBigint(t))
}
