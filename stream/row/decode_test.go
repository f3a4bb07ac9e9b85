package row_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"weir/stream/row"
	"weir/stream/value"
)

// DecodeRowInto has a fast path. It must accept the same bytes as DecodeRow, as the same values.
func TestDecodingIntoVectorsEqualsDecodingValues(t *testing.T) {
	all := []value.Type{
		value.Of(value.Int2), value.Of(value.Int4), value.Of(value.Int8), value.Of(value.Date),
		value.Of(value.Text), value.Of(value.Numeric),
		{Kind: value.Numeric, Precision: 8, Scale: 2},
		{Kind: value.Numeric, Precision: 9, Scale: 2},
	}
	r := rand.New(rand.NewPCG(1, 1))
	for range 100_000 {
		types, cols, vals := make([]value.Type, 4), make([]*value.Vec, 4), make([]value.Datum, 4)
		for i := range types {
			types[i] = all[r.IntN(len(all))]
			cols[i] = value.NewVec(types[i], 0)
			x := int64(r.Uint64()) >> (30 + r.IntN(34))
			vals[i] = value.Datum{
				Kind: types[i].Kind, I: x, S: strings.Repeat("a", r.IntN(1<<r.IntN(9))),
				D: value.Decimal{Coef: value.Int128FromInt64(x), Scale: 2},
			}
		}
		if r.IntN(4) == 0 {
			vals[r.IntN(4)] = value.NullDatum
		}
		b := row.AppendRowDatums(nil, vals)
		if r.IntN(2) == 0 {
			b[r.IntN(len(b))] = []byte{0, 1, 0x7F, 0x80, byte(r.Uint32())}[r.IntN(5)]
		}
		want, err := row.DecodeRow(types, b)
		if got := row.DecodeRowInto(cols, b); (got == nil) != (err == nil) {
			t.Fatalf("%x as %v: %v, want %v", b, types, got, err)
		}
		for i, d := range want {
			if got := cols[i].Datum(0); got != d {
				t.Fatalf("%x as %v: %v, want %v", b, types, got, d)
			}
		}
	}
}
