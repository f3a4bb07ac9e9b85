package nested

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

// Functions returns the scalar functions of arrays, records and JSON. Most of them read their
// arguments in full, so by default they are charged by size.
func Functions() []*fn.Form {
	return slices.Concat(
		fn.Costing(fn.Work{Bytes: readJSON}, fn.Under(fn.TopicJSON,
			rowFunctions(), jsonAccess(), jsonChanges(), laxFunctions(), jsonMeasures(), jsonBuilders(),
			wideFunctions(), jsonPathFunctions(legacyPaths), exactFunctions(), jsonTextFunctions(),
			fn.Variants(fn.ExtendedVariant+fn.ExactVariant, jsonPathFunctions(extendedPaths)),
			zonedPathFunctions())),
		fn.Costing(fn.Work{Bytes: readArray},
			fn.Under(fn.TopicArrays, arrayFunctions(), arraySearches(), arrayTexts(),
				arrayShapes(), shapeChecks())),
		assignFunctions(),
	)
}

// The number of bytes of a document or an array that can be read or written in a microsecond.
const (
	readJSON  = 32
	readArray = 64
)

// Sets returns the set-returning functions.
func Sets() []*fn.SetForm {
	return slices.Concat(arraySetFunctions(), jsonSets(), jsonPathSets(legacyPaths),
		fn.SetVariants(fn.ExactVariant, jsonPathSets(exactPaths)), jsonTextSets(),
		fn.SetVariants(fn.ExtendedVariant+fn.ExactVariant, jsonPathSets(extendedPaths)), zonedPathSets())
}

// pairsWork is the cost of functions that may compare each part of one argument with each part of
// another.
var pairsWork = fn.Work{Bytes: readJSON, Product: 500}

// elementWork returns the cost of functions that compare array elements. jsonb elements,
// ranges and records cost more, because each comparison parses them.
func elementWork(k fn.Shape) fn.Work {
	if k == value.JSONB || k == value.Record || k.Ranged() {
		return fn.Work{Bytes: 4, Product: 60}
	}
	return fn.Work{Bytes: readArray}
}
