package bind

import (
	"slices"
	"strings"

	"weir/protocol/legacy"
	"weir/stream/value"
)

// coerceJSONArgs casts the json arguments of a jsonb function or operator to jsonb. All other
// functions receive them as text.
func (b *binder) coerceJSONArgs(name string, args []scalar) ([]scalar, error) {
	if !slices.ContainsFunc(args, func(s scalar) bool { return s.typ().IsJSON() }) {
		return args, nil
	}
	switch name {
	case "->", "->>", "#>", "#>>":
	default:
		if !strings.Contains(name, "jsonb") && !b.coercesToJSONB(name, args) {
			return args, nil
		}
	}
	return b.jsonToJSONB(args)
}

// jsonToJSONB casts each json scalar in args to jsonb.
func (b *binder) jsonToJSONB(args []scalar) ([]scalar, error) {
	out := slices.Clone(args)
	for i, s := range out {
		if !s.typ().IsJSON() {
			continue
		}
		e, err := b.castTo(s, value.Of(value.JSONB), true)
		if err != nil {
			return nil, err
		}
		out[i] = scalar{expr: e, at: s.at}
	}
	return out, nil
}

// trimCharOperand prepares the comparison of a char(n) with a literal, parameter or varchar.
// PostgreSQL coerces that operand to char too, so its trailing blanks are ignored.
func (b *binder) trimCharOperand(name string, args []scalar) ([]scalar, error) {
	compares := slices.Contains([]string{"=", "<>", "!=", "<", "<=", ">", ">="}, name) ||
		!b.rules.Has(legacy.DistinctFromCountsSpaces) && isEqualityOperator(name)
	if len(args) != 2 || !compares {
		return args, nil
	}
	for i, s := range args {
		varchar := !b.rules.Has(legacy.VarcharBecomesText) && args[1-i].isVarchar()
		if _, padded := s.typ().Length(); !padded || !args[1-i].untyped() && !varchar {
			continue
		}
		other, err := b.coerceUntyped(args[1-i], textType)
		if err != nil {
			return nil, err
		}
		out := slices.Clone(args)
		out[1-i], err = b.apply(other.at, "rtrim", other)
		return out, err
	}
	return args, nil
}

// isVarchar reports whether s is a varchar in PostgreSQL, or a parameter that may be one.
func (s scalar) isVarchar() bool {
	n, padded := s.typ().Length()
	return n > 0 && !padded || s.varchar || s.textParam || s.typ() == value.UnboundedVarchar()
}
