package bind

import (
	"strings"

	"weir/protocol/legacy"
	"weir/stream/value"
)

// Migration tools compare the names of types with those that they have declared. This file keeps
// the names apart even where the types have the same values.

// timeType returns a time or interval type that is declared with a precision.
func (b *binder) timeType(k value.Kind, digits int64) value.Type {
	if digits >= 6 && !b.rules.Has(legacy.TypesLoseDeclaredNames) {
		return value.SixDigits(k)
	}
	return value.Rounded(k, int(min(digits, 6)))
}

// onlyRenames reports whether a change of a column's type adds the precision 6 to a time or removes
// it, or turns text[] into varchar[].
func onlyRenames(from, to value.Type) bool {
	if from == value.ArrayOf(textType) {
		return to == value.ArrayOf(value.UnboundedVarchar())
	}
	switch k := ElementOf(from).Kind; k {
	case value.Time, value.Timestamp, value.TimestampTZ, value.Interval:
		plain, six := withElement(from, value.Of(k)), withElement(from, value.SixDigits(k))
		return from == plain && to == six || from == six && to == plain
	}
	return false
}

// declaredName returns the result of pg_typeof for an untyped literal, and for a value or an array
// that is stored as text. It returns "" for other scalars.
func (b *binder) declaredName(s scalar) string {
	if s.untyped() && s.param == 0 {
		return "unknown"
	}
	elem := ElementOf(b.keepVarchar(s).typ())
	if elem.Kind != value.Text {
		return ""
	}
	name, _, _ := strings.Cut(elem.String(), "(")
	if r := b.enumOf(elem); r != nil {
		name = typeSQL(b.catalog, r)
	} else if elem.IsChar() {
		name = "character"
	} else if elem == textType {
		return ""
	}
	if s.typ().Kind == value.Array {
		name += "[]"
	}
	return name
}
