package batch

import (
	"math/bits"

	"weir/stream/value"
)

// Equal rows are processed together, so joins and unions can double a weight for constant work.
// Every weight, count and rank that an operator computes is a sum of weights that have entered it.
// Bounding the total of all weights therefore keeps each of them from overflowing.
const (
	// MaxDuplicates is the limit on that total.
	MaxDuplicates = 1 << 60
	// MinCountedWeight is the least weight that counts. Each row takes work, and lighter ones would
	// need 2^50 units of it to make a difference. Most views thus have no total to store.
	MinCountedWeight = 1 << 12
)

// ErrTooManyDuplicates is the rejection of a query that exceeds MaxDuplicates.
var ErrTooManyDuplicates = value.Errorf(value.StateTooLarge,
	"the query exceeds the limit of 2^60 duplicate rows")

// Duplicates is a total of absolute weights. Once above MaxDuplicates, it stays there.
type Duplicates uint64

// Add counts a row, and reports whether the total is within the limit.
func (d *Duplicates) Add(weight int64) bool { return d.add(magnitude(weight)) }

// AddPair is like Add for the product of two weights.
func (d *Duplicates) AddPair(a, b int64) bool {
	hi, lo := bits.Mul64(magnitude(a), magnitude(b))
	if hi != 0 {
		lo = MaxDuplicates + 1
	}
	return d.add(lo)
}

func (d *Duplicates) add(n uint64) bool {
	if n >= MinCountedWeight {
		*d = min(*d+Duplicates(min(n, MaxDuplicates+1)), MaxDuplicates+1)
	}
	return *d <= MaxDuplicates
}

func magnitude(weight int64) uint64 {
	if weight < 0 {
		return -uint64(weight)
	}
	return uint64(weight)
}
