package expression

import (
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// In protocol version 1, varchar(n) is text: a column of that type has a CHECK constraint on its
// length, and a cast to it truncates. Later versions do the same if n is too large for a type
// modifier.

// Varchar returns n and the type name without its modifier if t is a varchar(n) that is implemented
// as text. For other types it returns 0 and t.
func (b *Binder) Varchar(t *ast.TypeName) (length int, plain *ast.TypeName) {
	if scope.LastPart(t.Names) != "varchar" || scope.HasItems(t.ArrayBounds) {
		return 0, t
	}
	mods, err := b.Typmods(t)
	if err != nil || len(mods) != 1 || mods[0] < 1 || mods[0] > 10485760 ||
		!b.Options.Former && mods[0] <= value.MaxLength {
		return 0, t
	}
	out := *t
	out.Typmods = nil
	return int(mods[0]), &out
}

// ColumnType resolves the type of a column. Unlike a cast, a column keeps an unbounded varchar
// distinct from text.
func (b *Binder) ColumnType(name *ast.TypeName) (value.Type, error) {
	t, err := b.TypeName(name)
	if err == nil && t == scope.WithElement(t, scope.TextType) {
		b.warnOfChar(name, "a column", "bpchar", "char")
	}
	if b.Options.ExactValues && t == scope.TextType && scope.LastPart(name.Names) == "varchar" {
		t = value.UnboundedVarchar()
	}
	return t, err
}

// SignatureType resolves the type of a parameter or result of a function in SQL. As in PostgreSQL,
// char(n) and varchar(n) lose their lengths, but do not become text.
func (b *Binder) SignatureType(name *ast.TypeName) (value.Type, error) {
	t, err := b.TypeName(name)
	if err != nil || !b.Options.ExactValues || t.EnumNumber() > 0 {
		return t, err
	}
	switch last := scope.LastPart(name.Names); {
	case t.Kind == value.Array:
		b.warnOfChar(name, "an array parameter or result", "bpchar", "char")
		return t, nil
	case last == "bpchar":
		return value.UnboundedChar(), nil
	case last == "varchar":
		return value.UnboundedVarchar(), nil
	}
	b.warnOfChar(name, "a parameter or result", "char")
	return t, nil
}

// warnOfChar warns of the given types of the char family in a place that treats them as text. They
// are not refused, because version 2 accepts them.
func (b *Binder) warnOfChar(t *ast.TypeName, place string, names ...string) {
	if name := scope.LastPart(t.Names); b.Options.ExactValues && slices.Contains(names, name) {
		b.Notice("01000", place+" of type "+strconv.Quote(name)+" is treated as text: its values are "+
			"not truncated, and their trailing spaces count", "Use text, or char(n) for a column.")
	}
}

// LengthCheck returns the constraint CHECK (length(c) <= length).
func LengthCheck(c *ast.ColumnDef, length int) *ast.Constraint {
	at := c.Location()
	call := ast.NewFuncCall(ast.NewNodeList(ast.NewString("length")),
		ast.NewNodeList(ast.NewColumnRef(ast.NewString(c.Colname))), at)
	out := &ast.Constraint{Contype: ast.CONSTR_CHECK}
	out.RawExpr = ast.NewA_Expr(ast.AEXPR_OP, ast.NewNodeList(ast.NewString("<=")), call,
		ast.NewA_Const(ast.NewInteger(length), at), at)
	return out
}

// truncatingCast binds a cast to varchar(length), which keeps the leading characters.
func (b *Binder) truncatingCast(length int, text *ast.TypeCast, c *Context) (scope.Scalar, error) {
	s, err := b.typeCast(text, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	n := scope.Scalar{Expr: expr.Const{D: value.NewInt4(int32(length)), T: scope.Int4Type}, At: s.At}
	return b.Apply(s.At, "left", s, n)
}
