package value

import (
	"math"
	"math/big"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
)

// isMidpoint is the definition of onBoundary, in rational arithmetic.
func isMidpoint(s string, f float64, bits int) bool {
	lower, upper := math.Nextafter(f, 0), math.Nextafter(f, math.Inf(1))
	if bits == 32 {
		lower = float64(math.Nextafter32(float32(f), 0))
		upper = float64(math.Nextafter32(float32(f), float32(math.Inf(1))))
	}
	shown, ok := new(big.Rat).SetString(strings.TrimPrefix(s, "-"))
	if !ok {
		return false
	}
	exact := new(big.Rat).SetFloat64(f)
	for _, near := range [2]float64{lower, upper} {
		if math.IsInf(near, 0) {
			continue
		}
		middle := new(big.Rat).SetFloat64(near)
		middle.Add(middle, exact)
		middle.Quo(middle, big.NewRat(2, 1))
		if middle.Cmp(shown) == 0 {
			return true
		}
	}
	return false
}

func TestBoundariesOfLargeFloats(t *testing.T) {
	r, found := rand.New(rand.NewPCG(1, 2)), 0
	for i := range 4000 {
		bits, least, digits := 64, 53, 17
		if i%2 == 0 {
			bits, least, digits = 32, 22, 9
		}
		near := math.Ldexp(1+float64(min(1, i%7))*r.Float64(), least+1+r.IntN(1+r.IntN(70))) * 0.999999999
		f, _ := strconv.ParseFloat(strconv.FormatFloat(near, 'e', r.IntN(digits), 64), bits)
		s := strconv.FormatFloat(f, 'e', r.IntN(2)*r.IntN(digits+1)-1, bits)
		if back, _ := strconv.ParseFloat(s, bits); back != f {
			continue
		}
		want := isMidpoint(s, f, bits)
		if onBoundary("-"+s, -f, bits) != want {
			t.Fatalf("%s with %d bits: want %v", s, bits, want)
		}
		if want {
			found++
		}
	}
	if found == 0 {
		t.Error("no midpoint was tested")
	}
}
