package texts

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/regex"
)

// Functions are the functions of texts and bytes. Most go through their arguments once.
func Functions() []*fn.Form {
	return fn.Costing(fn.Work{Bytes: 256}, slices.Concat(
		fn.Under(fn.TopicPatterns, regexOperators(regex.Compile), regexFunctions(regex.Compile),
			regexPositions(regex.Compile)),
		fn.Under(fn.TopicTexts, textMore(), textFormats()),
		fn.Under(fn.TopicBytes, byteaMore(), digestFunctions(), encodings()),
		fn.Under(fn.TopicTexts, quoteFunctions(), identifiers(), labels(), textFunctions(),
			textBuilders()),
		fn.Costing(pairsWork, fn.Under(fn.TopicPatterns, likeFunctions())),
		unicodeFunctions(), exactFunctions(), collateFunctions(),
	))
}

// Sets are those that give rows.
func Sets() []*fn.SetForm {
	return slices.Concat(regexSets(regex.Compile),
		fn.SetVariants(fn.UnicodeVariant, regexSets(regex.CompileUnicode)))
}

// pairsWork is that of functions that may compare each character of a text with all of another.
var pairsWork = fn.Work{Bytes: 256, Product: 2000}
