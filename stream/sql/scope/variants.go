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

// PadChars restores the trailing blanks of char(n) arguments for the functions that see them in
// PostgreSQL. Weir stores such values without padding, which PostgreSQL also drops in a cast to
// text.
func (b *Binder) PadChars(name string, args []Scalar) ([]Scalar, error) {
	from, to := 0, 0
	switch name {
	case "~~", "!~~", "~~*", "!~~*", "like", "not_like", "ilike", "not_ilike", "~", "!~", "~*", "!~*",
		"octet_length":
		to = min(1, len(args))
	case "concat":
		to = len(args)
	case "concat_ws", "format":
		from, to = 1, len(args)
	}
	for i := from; i < to && b.Options.ExactValues; i++ {
		if args[i].isChar() {
			e, err := b.withBlanks(args[i])
			if err != nil {
				return nil, err
			}
			args = slices.Clone(args)
			args[i] = Scalar{Expr: e, At: args[i].At}
		}
	}
	return args, nil
}

func (s Scalar) isChar() bool {
	_, padded := s.Type().Length()
	return padded || s.WithBlanks != nil
}

// withBlanks returns a char value as text that includes its padding.
func (b *Binder) withBlanks(s Scalar) (expr.Expr, error) {
	if s.WithBlanks != nil {
		return s.WithBlanks, nil
	}
	n, _ := s.Type().Length()
	length := Scalar{Expr: expr.Const{D: value.NewInt4(int32(n)), T: Int4Type}}
	out, err := b.Apply(s.At, "rpad", s, length)
	return out.Expr, err
}

// PaddedBranches returns the unified branches of a CASE or COALESCE with their padding, or nil
// unless PostgreSQL types the result as char and Weir as text. The first typed branch decides,
// counting from index first.
func (b *Binder) PaddedBranches(
	list []Scalar, unified []expr.Expr, first int,
) (out []expr.Expr, err error) {
	if !b.Options.ExactValues || unified[0].Type() != TextType {
		return nil, nil
	}
	i := first
	if list[i].Untyped() {
		i = slices.IndexFunc(list, func(s Scalar) bool { return !s.Untyped() })
	}
	if i < 0 || !list[i].isChar() {
		return nil, nil
	}
	out = slices.Clone(unified)
	for i, s := range list {
		if s.isChar() {
			if out[i], err = b.withBlanks(s); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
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
