package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/texttype"
	"weir/stream/value"
)

// typeCast binds CAST(x AS t), x::t and t 'literal'.
func (b *binder) typeCast(e *ast.TypeCast, c *exprContext) (scalar, error) {
	s, err := b.baseCast(e, c)
	if err != nil || isRecordName(e.TypeName) {
		return s, err
	}
	if s.domain = b.domainNamed(e.TypeName); s.domain != 0 || s.typ().RowID() != 0 {
		s.expr, err = b.checkDomains(s.expr, s.domain)
	}
	return s, err
}

// baseCast is typeCast without the constraints of domains.
func (b *binder) baseCast(e *ast.TypeCast, c *exprContext) (scalar, error) {
	if isRecordName(e.TypeName) {
		return b.recordCast(e, c)
	}
	if s, ok, err := b.shortCast(e, c); ok {
		return s, err
	}
	if s, ok, err := b.bitsCast(e, c); ok {
		return s, err
	}
	if s, ok, err := b.systemCast(e, c); ok {
		return s, err
	}
	if typ := b.identifierTypeOf(e); typ != "" {
		return b.identifier(typ, e.Arg, false, c)
	}
	if length, plain := b.varchar(e.TypeName); length > 0 {
		return b.truncatingCast(length, ast.NewTypeCast(e.Arg, plain, e.Location()), c)
	}
	t, err := b.typeName(b.withoutUnit(e, b.systemArrayType(e.TypeName)))
	if err != nil {
		return scalar{}, err
	}
	name, plain := LastPart(e.TypeName.Names), t == withElement(t, textType)
	if plain && name == "bpchar" && !b.rules.Has(legacy.CharBecomesText) {
		t = withElement(t, value.UnboundedChar())
	}
	varchar := plain && name == "varchar"
	if list, ok := b.bare(e.Arg).(*ast.ArrayExpr); ok && t.Kind == value.Array {
		s, err := b.array(list, &t, c)
		s.varchar = varchar
		return s, err
	}
	s, err := b.bindExpr(e.Arg, c)
	if err != nil {
		return scalar{}, err
	}
	if t.Kind == value.Interval && s.untyped() && s.param == 0 {
		if s, err = b.withUnit(s, e.TypeName); err != nil {
			return scalar{}, err
		}
	}
	if s.untyped() {
		s, err = b.coerceUntyped(s, t)
		s.varchar = varchar
		return s, err
	}
	if to := ElementOf(t).Kind; ElementOf(s.typ()).Spelling() == texttype.Bits && to != value.Text {
		if err := b.refuseMisread(legacy.BitsCastAsDigits, e.Location(),
			"a cast of bit varying to "+to.String()+" is", "Cast it to text."); err != nil {
			return scalar{}, err
		}
	}
	out, err := b.castTo(b.networkText(s, t), t, true)
	if err != nil {
		return scalar{}, err
	}
	if s.typ() != t {
		s.at = e.Location()
	} else if b.exactModifiers && t != withoutModifier(t) {
		out = &expr.Coalesce{Args: []expr.Expr{out}, T: t}
	}
	cast := scalar{expr: out, at: s.at, varchar: varchar}
	return withCollation(cast, s.typ().Collation()), nil
}

// shortCast binds the casts to "char" and name, and to arrays of them, which truncate. Only a
// catalog with system functions has the type name. ok is false for casts to other types.
func (b *binder) shortCast(e *ast.TypeCast, c *exprContext) (_ scalar, ok bool, _ error) {
	name, cut := LastPart(e.TypeName.Names), texts.CutChar
	if name == "name" && len(b.catalog.SystemFunctions(name)) > 0 {
		cut = texts.CutName
	} else if name != "char" {
		return scalar{}, false, nil
	}
	if b.rules.Has(legacy.CharCastKeepsText) || HasItems(e.TypeName.Typmods) ||
		inUserSchema(e.TypeName.Names) {
		return scalar{}, false, nil
	}
	text := *e.TypeName
	text.Names = ast.NewNodeList(ast.NewString("text"))
	s, err := b.typeCast(ast.NewTypeCast(e.Arg, &text, e.Location()), c)
	if err != nil {
		return s, true, err
	}
	if call, ok := s.expr.(*expr.Call); ok && cut == texts.CutChar && isIntegerCast(call) {
		return s, true, b.unsupported(e.Location(), `a cast of an integer to "char" is`, "Use chr.")
	}
	out := CharCall(cut, s.expr, s.typ())
	if d, ok := b.constantOf(out); ok {
		out = expr.Const{D: d, T: s.typ()}
	}
	return scalar{expr: out, at: s.at}, true, nil
}

// isIntegerCast reports whether c casts an integer, or an array of integers, to text.
func isIntegerCast(c *expr.Call) bool { return strings.HasPrefix(string(c.Fn), "cast(int") }

// recordCast binds x::record, which leaves a record unchanged.
func (b *binder) recordCast(e *ast.TypeCast, c *exprContext) (scalar, error) {
	s, err := b.bindExpr(e.Arg, c)
	if err != nil || s.typ().Kind == value.Record {
		return s, err
	}
	if k, ok := s.expr.(expr.Const); ok && s.untyped() && k.D.IsNull() {
		return s, nil
	}
	if s.untyped() {
		return scalar{}, b.errorf(s.at, stateUnsupported,
			"input of anonymous composite types is not implemented")
	}
	return scalar{}, b.errorf(s.at, value.StateCannotCoerce,
		"cannot cast type %s to record", s.typ())
}

// withoutUnit removes the unit from the type of a literal such as INTERVAL '5' MINUTE. A whole
// number of one unit has no fields that the type modifier would truncate.
func (b *binder) withoutUnit(e *ast.TypeCast, t *ast.TypeName) *ast.TypeName {
	literal, ok := e.Arg.(*ast.A_Const)
	if !ok || b.rules.Has(legacy.IntervalFieldsIgnored) || len(Items(t.Typmods)) != 1 {
		return t
	}
	parts, _ := NameParts(t.Names)
	text, ok := literal.Val.(*ast.String)
	if !ok || parts[len(parts)-1] != "interval" || strings.Trim(text.SVal, " +-0123456789") != "" {
		return t
	}
	mods, _ := b.typmods(t)
	if unit, _ := intervalField(mods); strings.HasPrefix(unit, "year") &&
		strings.Contains(strings.TrimLeft(text.SVal, " +-"), "-") { // years and months
		return t
	}
	plain := *t
	plain.Typmods = nil
	return &plain
}

// withUnit appends the unit of a literal such as INTERVAL '5' MINUTE to its text.
func (b *binder) withUnit(s scalar, t *ast.TypeName) (scalar, error) {
	mods, err := b.typmods(t)
	if err != nil {
		return scalar{}, err
	}
	unit, ok := intervalField(mods)
	if !ok {
		return scalar{}, b.unsupported(t.Location(), "interval field ranges are",
			"Write the units into the literal: INTERVAL '1 day 2 hours'.")
	}
	k, isConst := s.expr.(expr.Const)
	if unit == "" || !isConst || k.D.IsNull() {
		return s, nil
	}
	s.expr = expr.Const{D: value.NewText(k.D.S + " " + unit)}
	return s, nil
}
