package times

import "slices"

import (
	"weir/stream/fn"
)

// Functions are the functions of times, dates and intervals.
func Functions() []*fn.Form {
	return WithInfinity(fn.Costing(fn.Work{Bytes: 128}, slices.Concat(
		fn.Under(fn.TopicTimes,
			clockFunctions(), timeFunctions(), intervalFunctions(), calendarFunctions(), timeMore(),
			windowFunctions()),
		fn.Under(fn.TopicFormats, timeFormats()),
	)))
}
