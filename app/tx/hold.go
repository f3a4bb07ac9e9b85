package tx

import "weir/stream/value"

// HoldFor lowers a watermark hold (see Batch.Hold) to the minimum of the event times. Because 0
// means no hold, an event time of 0 is treated as -1.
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
