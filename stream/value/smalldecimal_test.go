package value

import (
	"math"
	"math/big"
	"strconv"
	"testing"

	"pgregory.net/rapid"
)

// TestSmallDecimals compares the 64-bit fast paths with results from text and math/big, on both
// sides of their size thresholds.
func TestSmallDecimals(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		edge := rapid.SampledFrom([]int64{0, 1e3, 1e9, 1e17, 1e18, 1 << 53, 1 << 62}).Draw(t, "edge")
		c := rapid.OneOf(rapid.Int64(), rapid.Int64Range(edge-2, edge+2),
			rapid.Int64Range(-edge-2, -edge+2)).Draw(t, "coefficient")
		d := Decimal{Coef: Int128FromInt64(c), Scale: rapid.Uint8Range(0, 21).Draw(t, "scale")}
		if want, _ := strconv.ParseFloat(d.String(), 64); math.Float64bits(d.Float()) !=
			math.Float64bits(want) {
			t.Fatalf("%s is the float %v, want %v", d, d.Float(), want)
		}
		power := func(n uint8) *big.Int {
			return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil)
		}
		for scale := d.Scale; scale <= 21; scale++ {
			want := new(big.Int).Mul(big.NewInt(c), power(scale-d.Scale))
			for precision := max(scale, 1); precision <= 21; precision++ {
				got, err := d.Rescale(precision, scale)
				if fits := want.CmpAbs(power(precision)) < 0; fits != (err == nil) ||
					fits && (got.Scale != scale || Decimal{Coef: got.Coef}.String() != want.String()) {
					t.Fatalf("%s as numeric(%d,%d) is %s, %v", d, precision, scale, got, err)
				}
			}
		}
	})
}
