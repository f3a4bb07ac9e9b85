package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/texttype"
	"weir/stream/value"
)

// Functions and operators see json and the text-backed types as text. This file keeps these types
// through the constructs that combine values, since their order and their casts depend on them.

// coerceTextBacked coerces a literal that is compared with a value of a text-backed type to that
// type. This normalises the literal, since one value can be written in several ways.
func (b *binder) coerceTextBacked(name string, args []scalar) ([]scalar, error) {
	if len(args) != 2 || !slices.Contains([]string{"=", "<>", "<", "<=", ">", ">="}, name) {
		return args, nil
	}
	for i, s := range args {
		t := args[1-i].typ()
		if t.Spelling() == 0 || !s.untyped() {
			continue
		}
		read, err := b.coerceOperand(s, t)
		if err != nil {
			return nil, err
		}
		args = slices.Clone(args)
		args[i] = read
		return args, nil
	}
	return args, nil
}

// commonTextBacked returns the type of a list of json or text-backed values, or of their elements
// where they are arrays. ok is false unless all typed scalars in the list have such a type.
func (b *binder) commonTextBacked(list []scalar) (elem value.Type, ok bool) {
	for _, s := range list {
		switch t := ElementOf(s.typ()); {
		case s.untyped():
		case !t.Read():
			return elem, false
		case !ok || t == elem:
			elem, ok = t, true
		case isNetwork(t) && isNetwork(elem):
			elem = value.Spelled(texttype.Inet)
		case t.Spelling() == elem.Spelling(): // bit strings of different lengths
			elem = value.Spelled(t.Spelling())
		default:
			return elem, false
		}
	}
	if elem.Bits() > 0 && slices.ContainsFunc(list, isUntypedValue) { // a literal may be longer
		elem = value.Spelled(texttype.Bits)
	}
	return elem, ok && !b.rules.Has(legacy.TextBackedBecomesText)
}

// unifyTextBacked coerces the branches of a CASE, COALESCE or UNION to their json or text-backed
// type, if they have one.
func (b *binder) unifyTextBacked(list []scalar) ([]scalar, error) {
	has := func(test func(value.Type) bool) bool {
		return slices.ContainsFunc(list, func(s scalar) bool { return test(s.typ()) })
	}
	if !b.rules.Has(legacy.JSONIsJSONB) && has(value.Type.Read) &&
		has(func(t value.Type) bool { return t.Kind == value.JSONB }) {
		return b.jsonToJSONB(list)
	}
	t, ok := b.commonTextBacked(list)
	if has(func(t value.Type) bool { return t.Kind == value.Array }) {
		t, ok = value.ArrayOf(t), ok && !has(value.Type.Read)
	}
	if !ok {
		return list, nil
	}
	out := slices.Clone(list)
	for i, s := range list {
		e, err := b.coerceImplicit(s, t)
		if err != nil {
			return nil, err
		}
		out[i] = scalar{expr: e, at: s.at}
	}
	return out, nil
}

// textBackedFunction binds a call for which selectsStrings holds, if its strings have a json or
// text-backed type. id, casts and result are those of overload resolution.
func (b *binder) textBackedFunction(
	at int, name string, args []scalar, id fn.Func, casts []value.Type, result value.Type,
) (_ scalar, ok bool, err error) {
	if !selectsStrings(name, result) {
		return scalar{}, false, nil
	}
	var sources []scalar
	for i, s := range args {
		if ElementOf(casts[i]).Kind == value.Text {
			sources = append(sources, s)
		}
	}
	elem, ok := b.commonTextBacked(sources)
	if !ok {
		return scalar{}, false, nil
	}
	call := &expr.Call{Fn: b.variant(id, casts...), T: withElement(result, elem)}
	for i, s := range args {
		t := casts[i]
		if ElementOf(t).Kind == value.Text {
			t = withElement(t, elem)
		}
		e, err := b.coerceImplicit(s, t)
		if err != nil {
			return scalar{}, true, err
		}
		call.Args = append(call.Args, e)
	}
	return scalar{expr: call, at: at}, true, nil
}

// rejectBoxes rejects an array of box, whose elements PostgreSQL separates by semicolons.
func (b *binder) rejectBoxes(t value.Type, at int) error {
	if t.Kind != value.Array || t.ElemType().Spelling() != texttype.Box {
		return nil
	}
	return b.refuseMisread(legacy.BoxArraysUseCommas, at, "an array of box is", "Use text[].")
}
