package value

import (
	"math/rand/v2"
	"testing"
)

// TestSmallDivisionEqualsWide checks that the fast path for 64-bit numerics yields the same
// quotient and scale as the general code, which negative operands always use.
func TestSmallDivisionEqualsWide(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	draw := func() Decimal {
		v := int64(r.Uint64() >> (1 + r.IntN(63)))
		if r.IntN(4) == 0 {
			v = int64(pow10[r.IntN(19)][0])*int64(1+r.IntN(9)) + int64(r.IntN(3)-1)
		}
		return Decimal{Coef: Int128FromInt64(v), Scale: uint8(r.IntN(1 + r.IntN(MaxPrecision+1)))}
	}
	for range 500_000 {
		d, e := draw(), draw()
		got, err := d.Div(e)
		if want, wantErr := d.Neg().Div(e.Neg()); got != want || err != wantErr {
			t.Fatalf("%v / %v = %v (%v), want %v (%v)", d, e, got, err, want, wantErr)
		}
	}
}
