package scope

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/texttype"
	"weir/stream/value"
)

// NetworkText prepares s for a cast to t. An inet that is cast to text always includes its prefix
// length.
func (b *Binder) NetworkText(s Scalar, t value.Type) Scalar {
	have, to := s.Type(), ElementOf(t)
	if !b.Options.ExactValues || ElementOf(have).Spelling() != texttype.Inet || have.Kind != t.Kind ||
		to.Kind != value.Text || to.Read() {
		return s
	}
	id := texts.NetworkText
	if t.Kind == value.Array {
		id = texts.NetworkTexts
	}
	s.Expr = &expr.Call{Fn: id, Args: []expr.Expr{s.Expr}, T: WithElement(t, TextType)}
	return s
}

func isNetwork(t value.Type) bool {
	return t.Spelling() == texttype.Inet || t.Spelling() == texttype.CIDR
}

// AsInet casts a cidr to inet, for the functions and operators that PostgreSQL has only for inet.
// It returns other expressions unchanged.
func (b *Binder) AsInet(s Scalar) (_ Scalar, err error) {
	if b.Options.ExactValues && s.Type().Spelling() == texttype.CIDR {
		s.Expr, err = b.CastTo(s, value.Spelled(texttype.Inet), true)
	}
	return s, err
}

// networkFunction binds the function host. ok is false for other calls.
func (b *Binder) networkFunction(at int, name string, args []Scalar) (_ Scalar, ok bool, _ error) {
	if name != "host" || len(args) != 1 || !isNetwork(args[0].Type()) || !b.Options.ExactValues {
		return Scalar{}, false, nil
	}
	s, err := b.Apply(at, "split_part", args[0], Scalar{Expr: expr.Const{D: value.NewText("/")}},
		Scalar{Expr: expr.Const{D: value.NewInt4(1), T: Int4Type}})
	return s, true, err
}

// textBackedOperands prepares operands of text-backed types, so that equal values have equal text
// and || produces the same text as a cast.
func (b *Binder) textBackedOperands(op string, args []Scalar) (out []Scalar, err error) {
	i := slices.IndexFunc(args, func(s Scalar) bool { return s.Type().Spelling() > 0 })
	if i < 0 || len(args) != 2 || !b.Options.ExactValues {
		return args, nil
	}
	out = slices.Clone(args)
	t, other := args[i].Type(), args[1-i].Type()
	for k := 0; k < len(out) && err == nil; k++ {
		switch {
		case op == "||" && other.Kind != value.Array:
			out[k] = b.NetworkText(out[k], TextType)
		case !isEquality(op):
		case isNetwork(t) && isNetwork(other) && t != other:
			out[k].Expr, err = b.CastTo(out[k], value.Spelled(texttype.Inet), true)
		default:
			out[k], err = b.CoerceOperand(out[k], t)
		}
	}
	return out, err
}
