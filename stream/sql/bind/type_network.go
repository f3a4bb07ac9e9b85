package bind

import (
	"slices"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/texttype"
	"weir/stream/value"
)

// networkText prepares s for a cast to t. An inet that is cast to text always includes its prefix
// length.
func (b *binder) networkText(s scalar, t value.Type) scalar {
	have, to := s.typ(), ElementOf(t)
	if b.rules.Has(legacy.NetworkTypesActAsText) || ElementOf(have).Spelling() != texttype.Inet ||
		have.Kind != t.Kind || to.Kind != value.Text || to.Read() {
		return s
	}
	id := texts.NetworkText
	if t.Kind == value.Array {
		id = texts.NetworkTexts
	}
	s.expr = &expr.Call{Fn: id, Args: []expr.Expr{s.expr}, T: withElement(t, textType)}
	return s
}

func isNetwork(t value.Type) bool {
	return t.Spelling() == texttype.Inet || t.Spelling() == texttype.CIDR
}

// asInet casts a cidr to inet, for the functions and operators that PostgreSQL has only for inet.
// It returns other expressions unchanged.
func (b *binder) asInet(s scalar) (_ scalar, err error) {
	if !b.rules.Has(legacy.NetworkTypesActAsText) && s.typ().Spelling() == texttype.CIDR {
		s.expr, err = b.castTo(s, value.Spelled(texttype.Inet), true)
	}
	return s, err
}

// networkFunction binds the function host. ok is false for other calls.
func (b *binder) networkFunction(at int, name string, args []scalar) (_ scalar, ok bool, _ error) {
	if name != "host" || len(args) != 1 || !isNetwork(args[0].typ()) ||
		!b.rules.Supports(feature.HostFunction) {
		return scalar{}, false, nil
	}
	s, err := b.apply(at, "split_part", args[0], scalar{expr: expr.Const{D: value.NewText("/")}},
		scalar{expr: expr.Const{D: value.NewInt4(1), T: int4Type}})
	return s, true, err
}

// textBackedOperands prepares operands of text-backed types, so that equal values have equal text
// and || produces the same text as a cast.
func (b *binder) textBackedOperands(op string, args []scalar) (out []scalar, err error) {
	i := slices.IndexFunc(args, func(s scalar) bool { return s.typ().Spelling() > 0 })
	if i < 0 || len(args) != 2 || b.rules.Has(legacy.NetworkTypesActAsText) {
		return args, nil
	}
	out = slices.Clone(args)
	t, other := args[i].typ(), args[1-i].typ()
	for k := 0; k < len(out) && err == nil; k++ {
		switch {
		case op == "||" && other.Kind != value.Array:
			out[k] = b.networkText(out[k], textType)
		case !isEqualityOperator(op):
		case isNetwork(t) && isNetwork(other) && t != other:
			out[k].expr, err = b.castTo(out[k], value.Spelled(texttype.Inet), true)
		default:
			out[k], err = b.coerceOperand(out[k], t)
		}
	}
	return out, err
}
