package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/value"
)

// variant returns the implementation of function id that the protocol version selects for the
// given argument types.
func (b *binder) variant(id fn.Func, args ...value.Type) fn.Func {
	if !b.rules.Has(legacy.JSONBRoundsNumbers) {
		id = library.Exact(id)
	}
	if !b.rules.Has(legacy.InexactFunctions) {
		id = library.Variant(fn.ExactVariant, id)
	}
	if b.unicodeFor(args) {
		id = library.Variant(fn.UnicodeVariant, id)
	}
	return id
}

// exact makes a call compute numerics exactly, if the protocol version does. It returns the call.
func (b *binder) exact(call *expr.Call) *expr.Call {
	if b.rules.WideNumerics() {
		call.Fn = library.Wide(call.Fn, call.T)
	}
	return call
}

// exactResult reports whether a call of an aggregate over values of type t needs plan.AggCall.Wide.
func (b *binder) exactResult(f plan.AggFunc, t value.Type) bool {
	return b.rules.WideNumerics() && plan.CanRound(f, t)
}

// setVariant is like Variant for set-returning functions.
func (b *binder) setVariant(id fn.SetFunc, args ...value.Type) fn.SetFunc {
	if !b.rules.Has(legacy.InexactFunctions) {
		id = library.SetVariant(fn.ExactVariant, id)
	}
	if b.unicodeFor(args) {
		id = library.SetVariant(fn.UnicodeVariant, id)
	}
	if b.rules.WideNumerics() {
		id = library.WideSet(id)
	}
	return id
}

// unicodeFor reports whether functions treat non-ASCII letters as letters for these argument types.
// Under COLLATE "C" they do not.
func (b *binder) unicodeFor(args []value.Type) bool {
	isC := func(t value.Type) bool { return t.Collation() == value.CollationC }
	return !b.rules.Has(legacy.ASCIICaseMapping) && !slices.ContainsFunc(args, isC)
}

// typesOf returns the type of each scalar.
func typesOf(list []scalar) []value.Type {
	types := make([]value.Type, len(list))
	for i, s := range list {
		types[i] = s.typ()
	}
	return types
}

// isWide reports whether s is a numeric literal that protocol versions 2 and 3 bind as double
// precision because it has more than 38 digits.
func isWide(s scalar) bool { return s.literal != "" && s.typ().Kind == value.Float8 }

// checkWide rejects arithmetic on a wide literal (see isWide), unless PostgreSQL would use floats
// too.
func (b *binder) checkWide(op string, args []scalar) error {
	i := slices.IndexFunc(args, isWide)
	if i < 0 || len(args) != 2 || b.rules.Has(legacy.WideLiteralsLoseDigits) ||
		!slices.Contains([]string{"+", "-", "*", "/", "%", "^", "||"}, op) ||
		!isWide(args[1-i]) && args[1-i].typ().Kind.Class() == value.ClassFloat {
		return nil
	}
	return b.wideLiteralError(args[i])
}

// wideLiteralError returns the error for a wide literal whose exact digits would matter.
func (b *binder) wideLiteralError(s scalar) error {
	e := b.errorf(s.at, "22003", "%s needs more than the %d digits of a numeric", s.literal,
		value.MaxPrecision)
	e.Hint = "Cast it to double precision."
	return e
}

// anyEncoding lets convert_from and convert_to use encodings other than UTF-8, in the queries that
// can also use linguistic collations.
func (b *binder) anyEncoding(c *expr.Call) {
	if !b.opts.Collations || c.Fn != "convert_from(bytea,text)" && c.Fn != "convert_to(text,text)" {
		return
	}
	if name, ok := c.Args[1].(expr.Const); !ok || !texts.IsUTF8(name.D.S) {
		c.Fn, b.info.Converts = fn.CollateVariant+c.Fn, true
	}
}
