package numbers

import "slices"

import (
	"weir/stream/fn"
)

// Functions returns all functions in this package.
func Functions() []*fn.Form {
	return slices.Concat(
		fn.Under(fn.TopicNumbers,
			integerFunctions(), numericFunctions(), floatFunctions(),
			mathFunctions(), angleFunctions(), degreeAndHyperbolicFunctions(),
			[]*fn.Form{roundRelative()}, bucketsOf(), bitFunctions()),
		fn.Under(fn.TopicFormats, numberFormats()),
	)
}
