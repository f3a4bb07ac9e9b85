package scope

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/texttype"
	"weir/stream/value"
)

// This file gives operands the types that they have in PostgreSQL, where overload resolution in
// Weir's smaller function library would choose others.

// correctedCall binds the calls whose usual overload has another meaning. ok is false for others.
func (b *Binder) correctedCall(
	at int, name string, args []Scalar,
) (s Scalar, ok bool, err error) {
	if !b.Options.ExactValues || len(args) == 0 {
		return s, false, nil
	}
	spelling := args[0].Type().Spelling()
	bits := spelling == texttype.Bits
	switch {
	case (name == "substr" || name == "substring" && bits) && len(args) > 1 && args[1].Untyped():
		args = slices.Clone(args) // only substring of a text takes a pattern
		if args[1], err = b.CoerceUntyped(args[1], Int4Type); err == nil {
			s, err = b.Apply(at, name, args...)
		}
	case len(args) > 1:
		return s, false, nil
	case name == "length" && (spelling == texttype.LSeg || spelling == texttype.Path):
		err = b.Unsupported(at, "the length of a "+args[0].Type().String()+" is", "")
	case name == "bit_length" && bits:
		s, err = b.Apply(at, "length", args...)
	case name == "octet_length" && bits:
		if s, err = b.Apply(at, "length", args...); err == nil {
			s.Expr = libraryCall("/", Int4Type, libraryCall("+", Int4Type, s.Expr, int4(7)), int4(8))
		}
	case (name == "quote_literal" || name == "quote_nullable") && spelling == texttype.Inet:
		s, err = b.Apply(at, name, b.NetworkText(args[0], TextType))
	default:
		return s, false, nil
	}
	return s, true, err
}

func int4(n int32) expr.Expr { return expr.Const{D: value.NewInt4(n), T: Int4Type} }

// WithoutModifier returns t without its length, precision or collation. Unlike its kind, this keeps
// the types that are stored as text apart, except in arrays of char and varchar.
func WithoutModifier(t value.Type) value.Type {
	switch elem := ElementOf(t); {
	case elem.Bits() > 0:
		return WithElement(t, value.Spelled(texttype.Bits))
	case elem.Read() || plan.HasEnum(t) || t.Kind == value.Record:
		return t
	case t.IsChar():
		return value.UnboundedChar()
	case (Scalar{Expr: expr.Const{T: t}}).IsVarchar():
		return value.UnboundedVarchar()
	}
	return value.Type{Kind: t.Kind, Elem: t.Elem}
}

// CoerceOperand coerces an untyped scalar that is compared with a value of type t. The modifier of
// t must not round or truncate it.
func (b *Binder) CoerceOperand(s Scalar, t value.Type) (Scalar, error) {
	if b.Options.ExactValues {
		t = WithoutModifier(t)
	}
	return b.CoerceUntyped(s, t)
}

// CoerceRepeatedOperand is like CoerceOperand for a scalar that is compared with several values,
// the first of which has type t. A literal stays untyped, so that each comparison parses it.
func (b *Binder) CoerceRepeatedOperand(s Scalar, t value.Type) (Scalar, error) {
	if b.Options.ExactValues && s.Param == 0 {
		return s, nil
	}
	return b.CoerceOperand(s, t)
}

// LeftOperand casts l to the type that it has in PostgreSQL's l = r, which is that of NULLIF(l, r).
// eq is the bound comparison.
func (b *Binder) LeftOperand(l, r Scalar, eq expr.Expr) (Scalar, error) {
	call, ok := eq.(*expr.Call)
	if !ok || !b.Options.ExactValues {
		return l, nil
	}
	have, other, t := l.Type(), r.Type(), call.Args[0].Type()
	switch {
	case have.Kind != t.Kind && !have.IsJSON() && !keepsLeft(have.Kind, other.Kind):
		t = value.Of(t.Kind)
	case have.IsChar() && other == TextType && !r.IsVarchar():
		t = TextType
	case l.IsVarchar() && other.IsChar():
		t = value.UnboundedChar()
	default:
		return b.AsInet(l)
	}
	e, err := b.CastTo(l, t, true)
	return Scalar{Expr: e, At: l.At}, err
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
