package value

import "math"

// PostgreSQL orders one-dimensional arrays with equal elements by their lower bounds. Compare
// follows the frozen encoding of keys instead, which puts the lower bound 1 before all others.
// Rotating the bounds up to 1 by one position converts between the two orders.

// RankBounds returns a value that Compare orders as PostgreSQL orders d. Only arrays change, also
// inside records.
func RankBounds(d Datum) Datum {
	return mapLowerBounds(d, func(lower int32) int32 {
		if lower == math.MinInt32 {
			return 1
		}
		return lower - 1
	})
}

// UnrankBounds is the inverse of RankBounds.
func UnrankBounds(d Datum) Datum {
	return mapLowerBounds(d, func(lower int32) int32 {
		if lower == 1 {
			return math.MinInt32
		}
		return lower + 1
	})
}

// CompareExact is like Compare, but orders the lower bounds of arrays as PostgreSQL does.
func CompareExact(a, b Datum) int { return Compare(RankBounds(a), RankBounds(b)) }

// KeyNeighbours returns the first and the last value, in the order of Compare, of those whose order
// relative to the array d can differ between Compare and CompareExact.
func KeyNeighbours(d Datum) (first, last Datum) {
	return mapLowerBounds(d, func(int32) int32 { return 1 }),
		mapLowerBounds(d, func(int32) int32 { return 0 })
}

// mapLowerBounds applies f to the lower bound of each one-dimensional array in d, unless that bound
// is above 1.
func mapLowerBounds(d Datum, f func(int32) int32) Datum {
	switch d.Kind {
	case Record:
		fields := RecordValues(d)
		for i := range fields {
			fields[i] = mapLowerBounds(fields[i], f)
		}
		return NewRecord(fields)
	case Array:
		if dims := ArrayDims(d); len(dims) == 1 && dims[0].Lower <= 1 {
			dims[0].Lower = f(dims[0].Lower)
			return reshaped(d, dims)
		}
	}
	return d
}
