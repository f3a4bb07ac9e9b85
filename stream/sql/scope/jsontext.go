package scope

import (
	"slices"
	"strings"

	"weir/stream/value"
)

// ofJSON gives a function of jsonb the documents of arguments that are json. Any other function
// sees their text.
func (b *Binder) ofJSON(name string, args []Scalar) ([]Scalar, error) {
	if !slices.ContainsFunc(args, func(s Scalar) bool { return s.Type().IsJSON() }) {
		return args, nil
	}
	switch name {
	case "->", "->>", "#>", "#>>":
	default:
		if !strings.Contains(name, "jsonb") && !b.takesDocuments(name, args) {
			return args, nil
		}
	}
	return b.AsDocuments(args)
}

// AsDocuments turns json among scalars into jsonb.
func (b *Binder) AsDocuments(args []Scalar) ([]Scalar, error) {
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

// besideChar compares a char(n) with a literal, a parameter or a varchar, which PostgreSQL reads
// as a char too: blanks at its end do not count.
func (b *Binder) besideChar(name string, args []Scalar) ([]Scalar, error) {
	if len(args) != 2 || !slices.Contains([]string{"=", "<>", "!=", "<", "<=", ">", ">="}, name) {
		return args, nil
	}
	for i, s := range args {
		varchar := b.Options.ExactValues && args[1-i].isVarchar()
		if _, padded := s.Type().Length(); !padded || !args[1-i].Untyped() && !varchar {
			continue
		}
		other, err := b.AsType(args[1-i], TextType)
		if err != nil {
			return nil, err
		}
		out := slices.Clone(args)
		out[1-i], err = b.Apply(other.At, "rtrim", other)
		return out, err
	}
	return args, nil
}

func (s Scalar) isVarchar() bool {
	n, padded := s.Type().Length()
	return n > 0 && !padded || s.Varchar || s.Type() == value.UnboundedVarchar()
}
