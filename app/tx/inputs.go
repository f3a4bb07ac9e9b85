package tx

import (
	"math"
	"slices"
)

// Besides sequence values, the numbers of a statement carry its other inputs, under ids that no
// sequence of the network can have.
const (
	// InputSalt has random bits in all other fields, which go into the seed of random values.
	InputSalt uint32 = math.MaxUint32 - iota
	// InputClock has the value of clock_timestamp().
	InputClock
	// InputID has the ID of a transaction whose nonce is secret. Validators ignore it.
	InputID
)

// Input returns an input that consists of one value.
func Input(kind uint32, v int64) Numbers {
	return Numbers{Sequence: kind, Epoch: 1, First: v, Count: 1}
}

// FindInput returns the first input of a kind in a list, or the zero value.
func FindInput(list []Numbers, kind uint32) Numbers {
	if i := slices.IndexFunc(list, func(n Numbers) bool { return n.Sequence == kind }); i >= 0 {
		return list[i]
	}
	return Numbers{}
}
