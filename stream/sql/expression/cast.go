package expression

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// typeCast binds CAST(x AS t), x::t and t 'literal'.
func (b *Binder) typeCast(e *ast.TypeCast, c *Context) (scope.Scalar, error) {
	if scope.IsRecordName(e.TypeName) {
		return b.recordCast(e, c)
	}
	if s, ok, err := b.shortCast(e, c); ok {
		return s, err
	}
	if s, ok, err := b.systemCast(e, c); ok {
		return s, err
	}
	if length, plain := b.Varchar(e.TypeName); length > 0 {
		return b.truncatingCast(length, ast.NewTypeCast(e.Arg, plain, e.Location()), c)
	}
	t, err := b.TypeName(b.withoutUnit(e, b.systemArrayType(e.TypeName)))
	if err != nil {
		return scope.Scalar{}, err
	}
	name, plain := scope.LastPart(e.TypeName.Names), t == scope.WithElement(t, scope.TextType)
	if plain && name == "bpchar" && b.Options.ExactValues {
		t = scope.WithElement(t, value.UnboundedChar())
	}
	varchar := plain && name == "varchar"
	if list, ok := b.bare(e.Arg).(*ast.ArrayExpr); ok && t.Kind == value.Array {
		s, err := b.array(list, &t, c)
		s.Varchar = varchar
		return s, err
	}
	s, err := b.Expr(e.Arg, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if t.Kind == value.Interval && s.Untyped() && s.Param == 0 {
		if s, err = b.withUnit(s, e.TypeName); err != nil {
			return scope.Scalar{}, err
		}
	}
	if s.Untyped() {
		s, err = b.CoerceUntyped(s, t)
		s.Varchar = varchar
		return s, err
	}
	out, err := b.CastTo(b.NetworkText(s, t), t, true)
	if err != nil {
		return scope.Scalar{}, err
	}
	if s.Type() != t {
		s.At = e.Location()
	} else if b.ExactModifiers && t != scope.WithoutModifier(t) {
		out = &expr.Coalesce{Args: []expr.Expr{out}, T: t}
	}
	cast := scope.Scalar{Expr: out, At: s.At, Varchar: varchar}
	return scope.WithCollation(cast, s.Type().Collation()), nil
}

// shortCast binds the casts to "char" and name, and to arrays of them, which truncate. Only a
// catalog with system functions has the type name. ok is false for casts to other types.
func (b *Binder) shortCast(e *ast.TypeCast, c *Context) (_ scope.Scalar, ok bool, _ error) {
	name, cut := scope.LastPart(e.TypeName.Names), texts.CutChar
	if name == "name" && len(b.Catalog.SystemFunctions(name)) > 0 {
		cut = texts.CutName
	} else if name != "char" {
		return scope.Scalar{}, false, nil
	}
	if !b.Options.ExactValues || scope.HasItems(e.TypeName.Typmods) ||
		scope.InUserSchema(e.TypeName.Names) {
		return scope.Scalar{}, false, nil
	}
	text := *e.TypeName
	text.Names = ast.NewNodeList(ast.NewString("text"))
	s, err := b.typeCast(ast.NewTypeCast(e.Arg, &text, e.Location()), c)
	if err != nil {
		return s, true, err
	}
	if call, ok := s.Expr.(*expr.Call); ok && cut == texts.CutChar && isIntegerCast(call) {
		return s, true, b.Unsupported(e.Location(), `a cast of an integer to "char" is`, "Use chr.")
	}
	out := scope.CharCall(cut, s.Expr, s.Type())
	if d, ok := b.ConstantOf(out); ok {
		out = expr.Const{D: d, T: s.Type()}
	}
	return scope.Scalar{Expr: out, At: s.At}, true, nil
}

// isIntegerCast reports whether c casts an integer, or an array of integers, to text.
func isIntegerCast(c *expr.Call) bool { return strings.HasPrefix(string(c.Fn), "cast(int") }

// recordCast binds x::record, which leaves a record unchanged.
func (b *Binder) recordCast(e *ast.TypeCast, c *Context) (scope.Scalar, error) {
	s, err := b.Expr(e.Arg, c)
	if err != nil || s.Type().Kind == value.Record {
		return s, err
	}
	if k, ok := s.Expr.(expr.Const); ok && s.Untyped() && k.D.IsNull() {
		return s, nil
	}
	if s.Untyped() {
		return scope.Scalar{}, b.Errorf(s.At, scope.StateUnsupported,
			"input of anonymous composite types is not implemented")
	}
	return scope.Scalar{}, b.Errorf(s.At, value.StateCannotCoerce,
		"cannot cast type %s to record", s.Type())
}

// withoutUnit removes the unit from the type of a literal such as INTERVAL '5' MINUTE. A whole
// number of one unit has no fields that the type modifier would truncate.
func (b *Binder) withoutUnit(e *ast.TypeCast, t *ast.TypeName) *ast.TypeName {
	literal, ok := e.Arg.(*ast.A_Const)
	if !ok || !b.Options.StrictStatements || len(scope.Items(t.Typmods)) != 1 {
		return t
	}
	parts, _ := scope.NameParts(t.Names)
	text, ok := literal.Val.(*ast.String)
	if !ok || parts[len(parts)-1] != "interval" || strings.Trim(text.SVal, " +-0123456789") != "" {
		return t
	}
	mods, _ := b.Typmods(t)
	if unit, _ := scope.IntervalField(mods); strings.HasPrefix(unit, "year") &&
		strings.Contains(strings.TrimLeft(text.SVal, " +-"), "-") { // years and months
		return t
	}
	plain := *t
	plain.Typmods = nil
	return &plain
}

// withUnit appends the unit of a literal such as INTERVAL '5' MINUTE to its text.
func (b *Binder) withUnit(s scope.Scalar, t *ast.TypeName) (scope.Scalar, error) {
	mods, err := b.Typmods(t)
	if err != nil {
		return scope.Scalar{}, err
	}
	unit, ok := scope.IntervalField(mods)
	if !ok {
		return scope.Scalar{}, b.Unsupported(t.Location(), "interval field ranges are",
			"Write the units into the literal: INTERVAL '1 day 2 hours'.")
	}
	k, isConst := s.Expr.(expr.Const)
	if unit == "" || !isConst || k.D.IsNull() {
		return s, nil
	}
	s.Expr = expr.Const{D: value.NewText(k.D.S + " " + unit)}
	return s, nil
}
