package texts

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/regex"
)

// Functions returns the scalar functions of text and bytea. Most make one pass over their
// arguments, so by default they are charged by size.
func Functions() []*fn.Form {
	return fn.Costing(fn.Work{Bytes: 256}, slices.Concat(
		fn.Under(fn.TopicPatterns, regexOperators(regex.Compile), regexFunctions(regex.Compile),
			regexPositions(regex.Compile)),
		fn.Under(fn.TopicTexts, textMore(), textFormats()),
		fn.Under(fn.TopicBytes, byteaMore(), digestFunctions(), encodings()),
		fn.Under(fn.TopicTexts, quoteFunctions(), identifiers(), enumFunctions(), textFunctions(),
			textBuilders()),
		fn.Costing(pairsWork, fn.Under(fn.TopicPatterns, likeFunctions())),
		unicodeFunctions(), exactFunctions(), collateFunctions(), convertFunctions(), ctidFunctions(),
		charFunctions(), fallbackFunctions(), extensionFunctions(),
		fn.Variants(fn.ExtendedVariant, append(regexForms(regex.CompileExtended),
			fn.Variants(fn.UnicodeVariant, regexForms(regex.CompileUnicodeExtended))...)),
		fn.Variants(fn.CheckedVariant+fn.ExtendedVariant, append(regexForms(regex.CompileBalancedASCII),
			fn.Variants(fn.UnicodeVariant, regexForms(regex.CompileBalanced))...)),
	))
}

// Sets returns the set-returning functions.
func Sets() []*fn.SetForm {
	return slices.Concat(regexSets(regex.Compile),
		fn.SetVariants(fn.UnicodeVariant, regexSets(regex.CompileUnicode)),
		fn.SetVariants(fn.ExtendedVariant, append(regexSets(regex.CompileExtended),
			fn.SetVariants(fn.UnicodeVariant, regexSets(regex.CompileUnicodeExtended))...)),
		fn.SetVariants(fn.CheckedVariant+fn.ExtendedVariant,
			append(regexSets(regex.CompileBalancedASCII),
				fn.SetVariants(fn.UnicodeVariant, regexSets(regex.CompileBalanced))...)))
}

// regexForms returns the scalar functions that compile a regular expression.
func regexForms(by compiler) []*fn.Form {
	return slices.Concat(
		slices.DeleteFunc(regexOperators(by), func(f *fn.Form) bool { return f.Work.Recompile == 0 }),
		regexFunctions(by), regexPositions(by))
}

// pairsWork is the cost of functions that may compare each character of one text with each
// character of another.
var pairsWork = fn.Work{Bytes: 256, Product: 2000}
