package times

import "slices"

import (
	"weir/stream/fn"
)

// Functions returns all functions in this package.
func Functions() []*fn.Form {
	return slices.Concat(WithInfinity(fn.Costing(fn.Work{Bytes: 128}, slices.Concat(
		fn.Under(fn.TopicTimes,
			clockFunctions(), timeFunctions(), intervalFunctions(), calendarFunctions(), miscFunctions()),
		fn.Under(fn.TopicFormats, timeFormats()),
	))), fn.Under(fn.TopicTimes, windowFunctions()), extendedFunctions())
}
