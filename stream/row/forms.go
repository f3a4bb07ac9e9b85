package row

import (
	"encoding/binary"
	"math"

	"weir/stream/value"
)

// IsCanonical reports whether Canonical would return d unchanged.
func IsCanonical(t value.Type, d value.Datum) bool {
	switch d.Kind {
	case value.Float4, value.Float8:
		return d.F != 0 || !math.Signbit(d.F)
	case value.JSONB:
		return !d.HasScaledJSON()
	case value.Numeric:
		return t.Precision > 0 || t.HasWideModifier() || d.D == d.D.Trim()
	case value.Interval:
		return d.V == Canonical(t, d).V
	case value.Array, value.Record:
		return !t.Variable() || d.S == Canonical(t, d).S
	}
	return true
}

// AppendForm extends the key of a view that is keyed by its entire row, so that equal values with
// different representations get different keys. If d is not canonical, it appends the column number
// and the row encoding of d. It is called for each column in turn, after the key columns have been
// appended.
func AppendForm(key []byte, column int, t value.Type, d value.Datum) []byte {
	if IsCanonical(t, d) {
		return key
	}
	return AppendRowDatums(binary.AppendUvarint(key, uint64(column)), []value.Datum{d})
}
