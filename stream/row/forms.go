package row

import (
	"encoding/binary"
	"math"

	"weir/stream/value"
)

// IsCanonical reports whether d is what Canonical returns for it.
func IsCanonical(t value.Type, d value.Datum) bool {
	switch d.Kind {
	case value.Float4, value.Float8:
		return d.F != 0 || !math.Signbit(d.F)
	case value.JSONB:
		return !d.HasScaledJSON()
	case value.Numeric:
		return t.Precision > 0 || d.D == d.D.Trim()
	case value.Interval:
		return d.V == Canonical(t, d).V
	case value.Array, value.Record:
		return !t.Variable() || d.S == Canonical(t, d).S
	}
	return true
}

// AppendForm tells equal rows apart in the key of a view that has no key but its whole row. For a
// value that is not canonical it appends the number of its column and the value as a row has it. It
// is called for each column in turn, after the last part of the key.
func AppendForm(key []byte, column int, t value.Type, d value.Datum) []byte {
	if IsCanonical(t, d) {
		return key
	}
	return AppendRowDatums(binary.AppendUvarint(key, uint64(column)), []value.Datum{d})
}
