package times

import "slices"

import (
	"weir/stream/fn"
)

// Functions are the functions of times, dates and intervals.
func Functions() []*fn.Form {
	return append(WithInfinity(fn.Costing(fn.Work{Bytes: 128}, slices.Concat(
		fn.Under(fn.TopicTimes,
			clockFunctions(), timeFunctions(), intervalFunctions(), calendarFunctions(), timeMore()),
		fn.Under(fn.TopicFormats, timeFormats()),
	))), fn.Under(fn.TopicTimes, windowFunctions())...)
}
