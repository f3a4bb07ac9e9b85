package train

import (
	"cmp"
	"math"
	"slices"
)

// sampleSize is the number of distinct values from which a feature's bins are chosen.
const sampleSize = 2048

// addToSample keeps the distinct values with the lowest hashes, in the order of their hashes.
func addToSample(sample []float64, x float64, seed uint64) []float64 {
	hash := func(v float64) uint64 { return mix(math.Float64bits(v) ^ seed) }
	h := hash(x)
	if len(sample) == sampleSize && h >= hash(sample[sampleSize-1]) {
		return sample
	}
	i, found := slices.BinarySearchFunc(sample, h, func(v float64, h uint64) int {
		return cmp.Compare(hash(v), h)
	})
	if found {
		return sample
	}
	return slices.Insert(sample[:min(len(sample), sampleSize-1)], i, x)
}

// chooseCuts returns the ascending upper bounds of all bins but the last. They lie between the
// values of the sample, at equal distances in rank. The least value has a bin of its own, because
// it is often frequent, as 0 is among amounts.
func chooseCuts(sample []float64, least float64, bins int) []float64 {
	values := append(slices.Clone(sample), least)
	slices.Sort(values)
	values = slices.Compact(values)
	gaps := len(values) - 1
	cuts := make([]float64, min(gaps, bins-1))
	for i := range cuts {
		gap := i * gaps / len(cuts)
		if len(cuts) == 1 {
			gap = gaps / 2
		}
		low, high := values[gap], values[gap+1]
		if cuts[i] = float64(float64(low+high) * 0.5); cuts[i] == high {
			cuts[i] = low
		}
	}
	return cuts
}

// binOf returns the bin of a value. NULL has the bin after the last.
func binOf(cuts []float64, x float64) int {
	if math.IsNaN(x) {
		return len(cuts) + 1
	}
	bin, _ := slices.BinarySearch(cuts, x)
	return bin
}
