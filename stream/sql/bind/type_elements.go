package bind

import (
	"slices"
	"strings"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// The functions of arrays see enums, char(n) and text-backed types as plain text. The binder must
// therefore validate and normalise the values that it lets them compare with elements, or add.

// sharesElements reports whether all text arguments of a function, and the elements of its array
// arguments, have one type in PostgreSQL.
func sharesElements(name string) bool {
	return isOrdering(name) || isEqualityOperator(name) || slices.Contains([]string{
		"@>", "<@", "&&", "||", "array_append", "array_prepend", "array_cat", "array_position",
		"array_positions", "array_remove", "array_replace",
	}, name)
}

// restrictsText reports whether t is stored as text, but not every text is a stored value of it.
func (b *binder) restrictsText(t value.Type) bool {
	_, padded := t.Length()
	return !b.rules.Has(legacy.EnumLabelsUnchecked) && t.EnumNumber() > 0 ||
		!b.rules.Has(legacy.ArrayOperandsNotNormalised) && (padded || t.Spelling() > 0 && t.Bits() == 0)
}

// firstStringDecides prepares the arguments of a function that converts its arrays and elements to
// a common type. Trailing spaces are then ignored if and only if the first string is a char.
func (b *binder) firstStringDecides(name string, args []scalar) []scalar {
	hasChar := func(s scalar) bool { return ElementOf(s.typ()).IsChar() }
	if b.rules.Has(legacy.CharBecomesText) || name != "||" && !strings.HasPrefix(name, "array_") ||
		!slices.ContainsFunc(args, hasChar) ||
		!slices.ContainsFunc(args, func(s scalar) bool { return s.typ().Kind == value.Array }) {
		return args
	}
	chars := hasChar(args[slices.IndexFunc(args, func(s scalar) bool { return !s.untyped() })])
	out := slices.Clone(args)
	for i, s := range out {
		if chars {
			out[i].varchar = !hasChar(s)
		} else if hasChar(s) {
			out[i].expr = relabel(s.expr, withElement(s.typ(), textType))
		}
	}
	return out
}

// elementOperands coerces the arguments of a function of arrays to the element type of another
// argument, if that type restricts its text. casts and result are those of overload resolution.
func (b *binder) elementOperands(
	args []scalar, casts []value.Type, result value.Type,
) ([]scalar, error) {
	at := slices.IndexFunc(args, func(s scalar) bool { return b.restrictsText(ElementOf(s.typ())) })
	if at < 0 || !slices.ContainsFunc(casts, func(t value.Type) bool { return t.Elem == value.Text }) {
		return args, nil
	}
	elem := ElementOf(args[at].typ())
	_, padded := elem.Length()
	if padded {
		elem = value.Char(value.MaxLength) // only the blanks are removed
	}
	out := slices.Clone(args)
	for i, s := range args {
		own := scalar{expr: expr.Const{T: ElementOf(s.typ())}, varchar: s.varchar || s.textParam}
		added := elem.EnumNumber() > 0 && result.Kind == value.Array && own.typ() != elem
		if ElementOf(casts[i]).Kind != value.Text ||
			!s.untyped() && !added && !(padded && own.isVarchar()) {
			continue
		}
		var err error
		if out[i], err = b.asElements(s, elem, casts[i]); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// asElements casts s to elem, or to an array of elem if the function expects an array.
func (b *binder) asElements(s scalar, elem, expected value.Type) (scalar, error) {
	plain, t := fn.PlainType(fn.ShapeOf(expected)), elem
	if plain.Kind == value.Array {
		t = value.ArrayOf(elem)
	}
	s, err := b.coerceUntyped(s, plain)
	if err != nil {
		return s, err
	}
	e, err := b.castTo(s, t, true)
	if err != nil {
		return s, err
	}
	if d, ok := b.constantOf(e); ok { // keys and indexes need a constant
		e = expr.Const{D: d, T: plain}
	}
	return scalar{expr: e, at: s.at}, nil
}

// skipsModifier reports whether the function that casts to an array type would not check the
// length, precision, syntax or label of the elements. Only a cast within one kind does all that.
func skipsModifier(from, to value.Type) bool {
	if to.Kind != value.Array || !to.ElemType().Declared() {
		return false
	}
	return from.Kind == value.Array && from.Elem != to.Elem ||
		from.Kind == value.Text && to.ElemType().EnumNumber() > 0
}

// castElements binds the casts between arrays whose function would not convert an element as the
// scalar cast does. ok is false for other casts.
func (b *binder) castElements(
	s scalar, t value.Type, explicit bool,
) (e expr.Expr, ok bool, err error) {
	if b.rules.Has(legacy.ArrayCastsSkipElements) || s.typ().Kind != value.Array ||
		t.Kind != value.Array {
		return nil, false, nil
	}
	switch from, to := s.typ().ElemType(), t.ElemType(); {
	case from.Kind == value.TimestampTZ && to == value.TimeTZ():
		return nil, true, b.unsupported(s.at, "a cast of timestamptz[] to timetz[] is",
			"Cast each element.")
	case from.IsJSON() && to.Kind == value.JSONB, // trailing zeros
		explicit && from.Kind == value.Text && to.Kind == value.JSONB,
		explicit && from.IsChar() && to.Kind == value.Bytea: // trailing spaces
		e, err = b.castThroughText(s, t)
		return e, true, err
	}
	return nil, false, nil
}

// castThroughText parses the text form of s as t.
func (b *binder) castThroughText(s scalar, t value.Type) (expr.Expr, error) {
	text, err := b.castTo(s, textType, true)
	if err != nil {
		return nil, err
	}
	return b.castTo(scalar{expr: text, at: s.at}, t, true)
}

// mayTruncate reports whether a cast between two types may shorten the elements of an array.
func mayTruncate(from, to value.Type) bool {
	have, _ := ElementOf(from).Length()
	most, _ := ElementOf(to).Length()
	return from.Elem == value.Text && to.Kind == value.Array && most > 0 && (have == 0 || have > most)
}

// assignTextArray assigns an array to an array of varchar(n) or char(n). The cast between arrays
// truncates, so it goes by way of the text form, whose parser rejects a long element (22001).
func (b *binder) assignTextArray(s scalar, t value.Type) (expr.Expr, error) {
	if s.typ().HasChar() { // its elements are assigned without their trailing spaces
		s.expr = relabel(s.expr, value.ArrayOf(textType))
	}
	return b.castThroughText(s, t)
}
