package numbers

import (
	"math"

	"weir/stream/fn"
	"weir/stream/value"
)

// roundRelative returns the function that rounds a float8 to as few significant bits as a given
// relative error allows. This maps inputs of any magnitude to a small number of distinct values.
func roundRelative() *fn.Form {
	f8 := value.Float8
	f := fn.Define("round_relative", f8,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			x, maxError := a[0].F, a[1].F
			if !(maxError > 0 && maxError < 1) {
				return value.NullDatum, value.Errorf(value.StateOutOfRange,
					"relative error must be between 0 and 1")
			}
			_, e := math.Frexp(maxError) // maxError is at least 2^(e-1)
			digits := min(-e, 52)        // bits after the leading one; the error is at most half of the last
			if x != x || math.IsInf(x, 0) || digits == 52 {
				return a[0], nil
			}
			cut := uint(52 - digits)
			bits := math.Float64bits(x) + 1<<(cut-1) // may carry into the exponent, as intended
			r := math.Float64frombits(bits >> cut << cut)
			if math.IsInf(r, 0) { // rounded up past the largest finite number
				r = x
			}
			return value.NewFloat(f8, r), nil
		}, f8, f8).Added(2).
		Describe("Rounds a number within a given relative error, so that few distinct values remain.",
			"round_relative(12345.678, 0.01)", "12288")
	f.Own = true
	return f
}
