package tx

import "weir/stream/value"

// HoldFor lowers a hold (see Batch.Hold) to the least of some event times. 0 stands for no hold, so
// that time becomes the one before it.
func HoldFor(hold int64, times *value.Vec) int64 {
	for i, t := range times.Ints {
		if t == 0 {
			t = -1
		}
		if (hold == 0 || t < hold) && !times.IsNull(i) {
			hold = t
		}
	}
	return hold
}
