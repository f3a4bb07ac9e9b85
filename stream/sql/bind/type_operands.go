package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/texttype"
	"weir/stream/value"
)

// This file gives operands the types that they have in PostgreSQL, where overload resolution in
// Weir's smaller function library would choose others.

// correctedCall binds the calls whose usual overload has another meaning. ok is false for others.
func (b *binder) correctedCall(
	at int, name string, args []scalar,
) (s scalar, ok bool, err error) {
	if b.rules.Has(legacy.WrongOverloads) || len(args) == 0 {
		return s, false, nil
	}
	spelling := args[0].typ().Spelling()
	bits := spelling == texttype.Bits
	switch {
	case (name == "substr" || name == "substring" && bits) && len(args) > 1 && args[1].untyped():
		args = slices.Clone(args) // only substring of a text takes a pattern
		if args[1], err = b.coerceUntyped(args[1], int4Type); err == nil {
			s, err = b.apply(at, name, args...)
		}
	case yieldsBits(name, args) && !b.rules.Has(legacy.BitsCastAsDigits):
		s, err = b.applyToBits(at, name, args)
	case len(args) > 1:
		return s, false, nil
	case name == "length" && (spelling == texttype.LSeg || spelling == texttype.Path):
		err = b.unsupported(at, "the length of a "+args[0].typ().String()+" is",
			"Store the coordinates as numbers, and compute it with sqrt.")
	case name == "bit_length" && bits:
		s, err = b.apply(at, "length", args...)
	case name == "octet_length" && bits:
		if s, err = b.apply(at, "length", args...); err == nil {
			s.expr = libraryCall("/", int4Type, libraryCall("+", int4Type, s.expr, int4(7)), int4(8))
		}
	case (name == "quote_literal" || name == "quote_nullable") && spelling == texttype.Inet:
		s, err = b.apply(at, name, b.networkText(args[0], textType))
	default:
		return s, false, nil
	}
	return s, true, err
}

// yieldsBits reports whether a call is the form of ||, substring or overlay for bit strings.
func yieldsBits(name string, args []scalar) bool {
	isBits := func(s scalar) bool { return s.typ().Spelling() == texttype.Bits }
	isOther := func(s scalar) bool { return !isBits(s) && !s.untyped() }
	switch {
	case len(args) < 2:
		return false
	case name == "substring":
		return isBits(args[0])
	}
	return (name == "||" || name == "overlay") && slices.ContainsFunc(args[:2], isBits) &&
		!slices.ContainsFunc(args[:2], isOther)
}

// applyToBits applies a function of texts to the digits of bit strings, and returns a bit string.
func (b *binder) applyToBits(at int, name string, args []scalar) (s scalar, err error) {
	bits := value.Spelled(texttype.Bits)
	args = slices.Clone(args)
	for i, a := range args[:2] {
		if a.untyped() {
			if a, err = b.coerceUntyped(a, bits); err != nil {
				return a, err
			}
		}
		if a.typ().Spelling() == texttype.Bits {
			if args[i].expr, err = b.castTo(a, textType, true); err != nil {
				return a, err
			}
			args[i].param = 0
		}
	}
	if s, err = b.apply(at, name, args...); err == nil {
		s.expr, err = b.castTo(s, bits, true)
	}
	return s, err
}

func int4(n int32) expr.Expr { return expr.Const{D: value.NewInt4(n), T: int4Type} }

// withoutModifier returns t without its length, precision or collation. Unlike its kind, this keeps
// the types that are stored as text apart, except in arrays of char and varchar.
func withoutModifier(t value.Type) value.Type {
	switch elem := ElementOf(t); {
	case elem.Bits() > 0:
		return withElement(t, value.Spelled(texttype.Bits))
	case elem.Read() || plan.HasEnum(t) || t.HoldsRows():
		return t
	case t.IsChar():
		return value.UnboundedChar()
	case (scalar{expr: expr.Const{T: t}}).isVarchar():
		return value.UnboundedVarchar()
	}
	return value.Type{Kind: t.Kind, Elem: t.Elem}
}

// coerceOperand coerces an untyped scalar that is compared with a value of type t. The modifier of
// t must not round or truncate it.
func (b *binder) coerceOperand(s scalar, t value.Type) (scalar, error) {
	if !b.rules.Has(legacy.ComparedLiteralIsCut) {
		t = withoutModifier(t)
	}
	return b.coerceUntyped(s, t)
}

// coerceRepeatedOperand is like coerceOperand for a scalar that is compared with several values,
// the first of which has type t. A literal stays untyped, so that each comparison parses it.
func (b *binder) coerceRepeatedOperand(s scalar, t value.Type) (scalar, error) {
	if !b.rules.Has(legacy.ComparedLiteralIsCut) && s.param == 0 {
		return s, nil
	}
	if err := b.needsLiteral(s); err != nil && s.param > 0 {
		return s, err
	}
	return b.coerceOperand(s, t)
}

// leftOperand casts l to the type that it has in PostgreSQL's l = r, which is that of NULLIF(l, r).
// eq is the bound comparison.
func (b *binder) leftOperand(l, r scalar, eq expr.Expr) (scalar, error) {
	call, ok := eq.(*expr.Call)
	if !ok || b.rules.Has(legacy.NullifKeepsType) {
		return l, nil
	}
	have, other, t := l.typ(), r.typ(), call.Args[0].Type()
	switch {
	case have.Kind != t.Kind && !have.IsJSON() && !keepsLeft(have.Kind, other.Kind):
		t = value.Of(t.Kind)
	case have.IsChar() && other == textType && !r.isVarchar():
		t = textType
	case l.isVarchar() && other.IsChar():
		t = value.UnboundedChar()
	default:
		return b.asInet(l)
	}
	e, err := b.castTo(l, t, true)
	return scalar{expr: e, at: l.at}, err
}

// keepsLeft reports whether PostgreSQL compares two kinds by an operator that takes the left one
// as it is.
func keepsLeft(left, right value.Kind) bool {
	both := func(family ...value.Kind) bool {
		return slices.Contains(family, left) && slices.Contains(family, right)
	}
	return left == value.Float4 || both(value.Int2, value.Int4, value.Int8) ||
		both(value.Date, value.Timestamp, value.TimestampTZ)
}
