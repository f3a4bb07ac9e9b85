package scope

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/texts"
	"weir/stream/value"
)

// Variant returns the implementation of function id that the statement's features select for the
// given argument types.
func (b *Binder) Variant(id expr.Func, args ...value.Type) expr.Func {
	if !b.Options.Former {
		id = library.Exact(id)
	}
	if b.Options.ExactValues {
		id = library.Variant(fn.ExactVariant, id)
	}
	if b.unicodeFor(args) {
		id = library.Variant(fn.UnicodeVariant, id)
	}
	return id
}

// SetVariant is like Variant for set-returning functions.
func (b *Binder) SetVariant(id fn.SetFunc, args ...value.Type) fn.SetFunc {
	if b.Options.ExactValues {
		id = library.SetVariant(fn.ExactVariant, id)
	}
	if b.unicodeFor(args) {
		id = library.SetVariant(fn.UnicodeVariant, id)
	}
	return id
}

// unicodeFor reports whether functions treat non-ASCII letters as letters for these argument types.
// Under COLLATE "C" they do not.
func (b *Binder) unicodeFor(args []value.Type) bool {
	return b.Options.Unicode && !slices.ContainsFunc(args, func(t value.Type) bool {
		return t.Collation() == value.CollationC
	})
}

// TypesOf returns the type of each scalar.
func TypesOf(list []Scalar) []value.Type {
	types := make([]value.Type, len(list))
	for i, s := range list {
		types[i] = s.Type()
	}
	return types
}

// isWide reports whether s is a numeric literal that Weir binds as double precision because it does
// not fit a numeric. PostgreSQL would read it as numeric.
func isWide(s Scalar) bool { return s.Literal != "" && s.Type().Kind == value.Float8 }

// checkWide rejects arithmetic on a wide literal (see isWide), unless PostgreSQL would use floats
// too.
func (b *Binder) checkWide(op string, args []Scalar) error {
	i := slices.IndexFunc(args, isWide)
	if i < 0 || len(args) != 2 || !b.Options.ExactValues ||
		!slices.Contains([]string{"+", "-", "*", "/", "%", "^", "||"}, op) ||
		!isWide(args[1-i]) && args[1-i].Type().Kind.Class() == value.ClassFloat {
		return nil
	}
	return b.wideLiteralError(args[i])
}

// wideLiteralError returns the error for a wide literal whose exact digits would matter.
func (b *Binder) wideLiteralError(s Scalar) error {
	e := b.Errorf(s.At, "22003", "%s needs more than the %d digits of a numeric", s.Literal,
		value.MaxPrecision)
	e.Hint = "Cast it to double precision."
	return e
}

// anyEncoding lets convert_from and convert_to use encodings other than UTF-8, in the queries that
// can also use linguistic collations.
func (b *Binder) anyEncoding(c *expr.Call) {
	if !b.Options.Collations || c.Fn != "convert_from(bytea,text)" && c.Fn != "convert_to(text,text)" {
		return
	}
	if name, ok := c.Args[1].(expr.Const); !ok || !texts.IsUTF8(name.D.S) {
		c.Fn, b.Converts = fn.CollateVariant+c.Fn, true
	}
}
