package numbers

import (
	"math"

	"weir/stream/fn"
	"weir/stream/value"
)

// roundRelative rounds a float8 to as few binary digits as an error allows, which is a part of the
// number itself: few different numbers are left, whatever their range.
func roundRelative() *fn.Form {
	f8 := value.Float8
	f := fn.Define("round_relative", f8,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			x, most := a[0].F, a[1].F
			if !(most > 0 && most < 1) {
				return value.NullDatum, value.Errorf(value.StateOutOfRange,
					"a relative error must lie between 0 and 1")
			}
			_, e := math.Frexp(most) // most is at least 2^(e-1)
			digits := min(-e, 52)    // behind the first: the error is at most half of the last
			if x != x || math.IsInf(x, 0) || digits == 52 {
				return a[0], nil
			}
			cut := uint(52 - digits)
			bits := math.Float64bits(x) + 1<<(cut-1) // carries into the exponent where it must
			r := math.Float64frombits(bits >> cut << cut)
			if math.IsInf(r, 0) { // rounded beyond the greatest number
				r = x
			}
			return value.NewFloat(f8, r), nil
		}, f8, f8).Since2().
		Describe("Rounds a number by at most a part of itself, so that few different numbers are left.",
			"round_relative(12345.678, 0.01)", "12288")
	f.Own = true
	return f
}
