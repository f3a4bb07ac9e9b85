package scope

import (
	"slices"
	"strings"

	"weir/stream/value"
)

// coerceJSONArgs casts the json arguments of a jsonb function or operator to jsonb. All other
// functions receive them as text.
func (b *Binder) coerceJSONArgs(name string, args []Scalar) ([]Scalar, error) {
	if !slices.ContainsFunc(args, func(s Scalar) bool { return s.Type().IsJSON() }) {
		return args, nil
	}
	switch name {
	case "->", "->>", "#>", "#>>":
	default:
		if !strings.Contains(name, "jsonb") && !b.coercesToJSONB(name, args) {
			return args, nil
		}
	}
	return b.JSONToJSONB(args)
}

// JSONToJSONB casts each json scalar in args to jsonb.
func (b *Binder) JSONToJSONB(args []Scalar) ([]Scalar, error) {
	out := slices.Clone(args)
	for i, s := range out {
		if !s.Type().IsJSON() {
			continue
		}
		e, err := b.CastTo(s, value.Of(value.JSONB), true)
		if err != nil {
			return nil, err
		}
		out[i] = Scalar{Expr: e, At: s.At}
	}
	return out, nil
}

// trimCharOperand prepares the comparison of a char(n) with a literal, parameter or varchar.
// PostgreSQL coerces that operand to char too, so its trailing blanks are ignored.
func (b *Binder) trimCharOperand(name string, args []Scalar) ([]Scalar, error) {
	compares := slices.Contains([]string{"=", "<>", "!=", "<", "<=", ">", ">="}, name) ||
		b.Options.ExactValues && isEquality(name)
	if len(args) != 2 || !compares {
		return args, nil
	}
	for i, s := range args {
		varchar := b.Options.ExactValues && args[1-i].IsVarchar()
		if _, padded := s.Type().Length(); !padded || !args[1-i].Untyped() && !varchar {
			continue
		}
		other, err := b.CoerceUntyped(args[1-i], TextType)
		if err != nil {
			return nil, err
		}
		out := slices.Clone(args)
		out[1-i], err = b.Apply(other.At, "rtrim", other)
		return out, err
	}
	return args, nil
}

// IsVarchar reports whether s is a varchar in PostgreSQL, or a parameter that may be one.
func (s Scalar) IsVarchar() bool {
	n, padded := s.Type().Length()
	return n > 0 && !padded || s.Varchar || s.TextParam || s.Type() == value.UnboundedVarchar()
}
