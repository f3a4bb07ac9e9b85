package value

import (
	"math"
	"strconv"
	"strings"
)

// appendFloat writes the shortest digits that read back, with an exponent from 10^fixed on and
// below 10^-4, as PostgreSQL 12 and later.
func appendFloat(dst []byte, f float64, bits, fixed int) []byte {
	switch {
	case f != f:
		return append(dst, "NaN"...)
	case math.IsInf(f, 1):
		return append(dst, "Infinity"...)
	case math.IsInf(f, -1):
		return append(dst, "-Infinity"...)
	case f == 0:
		return strconv.AppendFloat(dst, f, 'f', -1, bits)
	}
	e := shortestFloat(f, bits)
	exp, _ := strconv.Atoi(e[strings.IndexByte(e, 'e')+1:])
	if exp < -4 || exp >= fixed {
		return append(dst, e...)
	}
	return strconv.AppendFloat(dst, f, 'f', -1, bits)
}

// shortestFloat is f in exponent form. Where the shortest digits lie exactly between f and its
// neighbour, strconv takes them (reading rounds to even) but PostgreSQL takes longer ones.
func shortestFloat(f float64, bits int) string {
	s := strconv.FormatFloat(f, 'e', -1, bits)
	for digits := 1; onBoundary(s, f, bits); digits++ {
		s = strconv.FormatFloat(f, 'e', digits, bits)
		if back, _ := strconv.ParseFloat(s, bits); back != f {
			s = strconv.FormatFloat(f, 'e', -1, bits)
		}
	}
	return s
}

// onBoundary reports whether s is the middle of f and a neighbour. A middle with few enough
// digits to be the shortest form is an integer beyond the mantissa: smaller ones end in a 5
// behind more digits than the shortest form has.
func onBoundary(s string, f float64, bits int) bool {
	f = math.Abs(f)
	if bits == 64 && f < 1<<53 || bits == 32 && f < 1<<22 {
		return false
	}
	// Since s reads back as f, it is such a middle if it has exactly one more significant bit.
	least := uint64(1) << 53
	if bits == 32 {
		least = 1 << 24
	}
	mantissa, exponent, _ := strings.Cut(strings.TrimPrefix(s, "-"), "e")
	whole, fraction, _ := strings.Cut(mantissa, ".")
	odd, _ := strconv.ParseUint(whole+fraction, 10, 64)
	fives, _ := strconv.Atoi(exponent)
	odd /= odd & -odd
	for fives -= len(fraction); fives < 0 && odd%5 == 0; fives++ {
		odd /= 5
	}
	for ; fives > 0 && odd < 2*least; fives-- {
		odd *= 5
	}
	return fives == 0 && least <= odd && odd < 2*least
}
