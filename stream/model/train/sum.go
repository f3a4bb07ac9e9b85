package train

import (
	"math"
	"math/bits"
)

// sum is an exact sum of terms from -1 to 1: a 128-bit integer with 62 binary places. A term is
// truncated on its own before it is added, so the order of terms cannot matter.
type sum struct{ high, low uint64 }

func (s *sum) add(term float64) {
	if !(math.Abs(term) <= 1) { // converting such a value would depend on the platform
		return
	}
	v := int64(float64(term * 0x1p62))
	var carry uint64
	s.low, carry = bits.Add64(s.low, uint64(v), 0)
	s.high += uint64(v>>63) + carry
}

func (s sum) float() float64 {
	// Reading the low word as signed keeps a small negative sum accurate.
	high := int64(s.high + s.low>>63)
	return float64(float64(float64(high)*4) + float64(float64(int64(s.low))*0x1p-62))
}

// flush replaces a negligible factor by 0, so that no product is subnormal and slow.
func flush(v float64) float64 {
	if math.Abs(v) < 0x1p-100 {
		return 0
	}
	return v
}

// mix is the finaliser of SplitMix64, a bijection.
func mix(h uint64) uint64 {
	h += 0x9e3779b97f4a7c15
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	return h ^ h>>31
}
