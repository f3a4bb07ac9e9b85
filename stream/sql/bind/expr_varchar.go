package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/value"
)

// If n is too large for a type modifier, varchar(n) is text: a column of that type has a CHECK
// constraint on its length, and a cast to it truncates.

// varchar returns n and the type name without its modifier if t is a varchar(n) that is implemented
// as text. For other types it returns 0 and t.
func (b *binder) varchar(t *ast.TypeName) (length int, plain *ast.TypeName) {
	if LastPart(t.Names) != "varchar" || HasItems(t.ArrayBounds) {
		return 0, t
	}
	mods, err := b.typmods(t)
	if err != nil || len(mods) != 1 || mods[0] < 1 || mods[0] > 10485760 ||
		!b.rules.Has(legacy.DeclaredTypesMissing) && mods[0] <= value.MaxLength {
		return 0, t
	}
	out := *t
	out.Typmods = nil
	return int(mods[0]), &out
}

// columnType resolves the type of a column. Unlike a cast, a column keeps an unbounded varchar
// distinct from text.
func (b *binder) columnType(name *ast.TypeName) (value.Type, error) {
	if b.namesOID(name) {
		return b.uncheckedOID(name)
	}
	t, err := b.typeName(name)
	if err == nil && t == withElement(t, textType) {
		err = b.rejectChar(name, "a column", "bpchar", "char")
	}
	if !b.rules.Has(legacy.VarcharBecomesText) && t == textType && LastPart(name.Names) == "varchar" {
		t = value.UnboundedVarchar()
	}
	if !b.rules.Has(legacy.TypesLoseDeclaredNames) && t == value.ArrayOf(textType) &&
		LastPart(name.Names) == "varchar" {
		t = value.ArrayOf(value.UnboundedVarchar())
	}
	return t, err
}

// signatureType resolves the type of a parameter or result of a function in SQL. As in PostgreSQL,
// char(n) and varchar(n) lose their lengths, but do not become text.
func (b *binder) signatureType(name *ast.TypeName) (value.Type, error) {
	t, err := b.typeName(name)
	if err != nil || b.rules.Has(legacy.CharBecomesText) || t.EnumNumber() > 0 || t.HoldsRows() {
		return t, err
	}
	switch last := LastPart(name.Names); {
	case t.Kind == value.Array:
		return t, b.rejectChar(name, "an array parameter or result", "bpchar", "char")
	case last == "bpchar":
		return value.UnboundedChar(), nil
	case last == "varchar":
		return value.UnboundedVarchar(), nil
	}
	return t, b.rejectChar(name, "a parameter or result", "char")
}

// rejectChar rejects the given types of the char family in a place that would treat them as text.
func (b *binder) rejectChar(t *ast.TypeName, place string, names ...string) error {
	name := LastPart(t.Names)
	if b.rules.Has(legacy.CharBecomesText) || !slices.Contains(names, name) {
		return nil
	}
	b.legacyCharNotice(place, name)
	return b.refuseMisread(legacy.CharColumnsAreText, t.Location(),
		place+" of type "+txt.Quote(name)+" is", "Use text, or char(n) for a column.")
}

// lengthCheck returns the constraint CHECK (length(c) <= length).
func lengthCheck(c *ast.ColumnDef, length int) *ast.Constraint {
	at := c.Location()
	call := ast.NewFuncCall(ast.NewNodeList(ast.NewString("length")),
		ast.NewNodeList(ast.NewColumnRef(ast.NewString(c.Colname))), at)
	out := &ast.Constraint{Contype: ast.CONSTR_CHECK}
	out.RawExpr = ast.NewA_Expr(ast.AEXPR_OP, ast.NewNodeList(ast.NewString("<=")), call,
		ast.NewA_Const(ast.NewInteger(length), at), at)
	return out
}

// truncatingCast binds a cast to varchar(length), which keeps the leading characters.
func (b *binder) truncatingCast(length int, text *ast.TypeCast, c *exprContext) (scalar, error) {
	s, err := b.typeCast(text, c)
	if err != nil {
		return scalar{}, err
	}
	n := scalar{expr: expr.Const{D: value.NewInt4(int32(length)), T: int4Type}, at: s.at}
	return b.apply(s.at, "left", s, n)
}
