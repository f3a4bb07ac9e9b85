package submit

import (
	"slices"

	"weir/stream/value"
)

// roundJSONNumbers converts columns to the form that protocol version 1 accepts, by rounding the
// numbers in a jsonb that do not fit a numeric. A number that is too large to round is left
// unchanged, and will be rejected.
func roundJSONNumbers(cols []*value.Vec) []*value.Vec {
	cols = slices.Clone(cols)
	for c, v := range cols {
		if v.Type.Kind != value.JSONB || !v.HasWideJSON() {
			continue
		}
		cols[c] = value.NewVec(v.Type, v.Len())
		for i := range v.Len() {
			d := v.Datum(i)
			if s, err := value.ParseJSON(d.S); err == nil && !d.IsNull() {
				d.S = s
			}
			cols[c].AppendDatum(d)
		}
	}
	return cols
}
