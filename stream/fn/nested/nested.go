package nested

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

// Functions are the functions of arrays, records and JSON. Most read all of their arguments.
func Functions() []*fn.Form {
	return slices.Concat(
		fn.Costing(fn.Work{Bytes: readJSON}, fn.Under(fn.TopicJSON,
			rowFunctions(), jsonAccess(), jsonChanges(), laxFunctions(), jsonMeasures(), jsonBuilders(),
			wideFunctions(), jsonPathFunctions(formerPaths), exactFunctions(), jsonTextFunctions())),
		fn.Costing(fn.Work{Bytes: readArray},
			fn.Under(fn.TopicArrays, arrayFunctions(), arraySearches(), arrayTexts(),
				arrayShapes())),
	)
}

// How many bytes of documents and of arrays are read, or made, in a microsecond.
const (
	readJSON  = 32
	readArray = 64
)

// Sets are those that give rows.
func Sets() []*fn.SetForm {
	return slices.Concat(arraySetFunctions(), jsonSets(), jsonPathSets(formerPaths),
		fn.SetVariants(fn.ExactVariant, jsonPathSets(exactPaths)), jsonTextSets())
}

// pairsWork is that of functions that may compare each part of one argument with each of another.
var pairsWork = fn.Work{Bytes: readJSON, Product: 500}

// elementWork is that of functions that compare elements of arrays: documents are read each time.
func elementWork(k fn.Shape) fn.Work {
	if k == value.JSONB {
		return fn.Work{Bytes: 4, Product: 60}
	}
	return fn.Work{Bytes: readArray}
}
