package texts

import (
	"slices"
	"unicode/utf8"

	"weir/stream/ctype"
	"weir/stream/fn"
	"weir/stream/regex"
	"weir/stream/value"
)

// caseWork is the cost of functions that look up each character in the Unicode tables.
var caseWork = fn.Work{Bytes: 96}

// unicodeFunctions returns the Unicode variants of all functions that depend on character classes
// or case.
func unicodeFunctions() []*fn.Form {
	forms := slices.Concat(
		regexForms(regex.CompileUnicode),
		fn.Costing(caseWork, []*fn.Form{
			unicodeCase("lower", 'A', 'Z', ctype.ToLower), unicodeCase("upper", 'a', 'z', ctype.ToUpper),
			textMap("initcap", unicodeInitcap),
		}),
		fn.Costing(fn.Work{Bytes: caseWork.Bytes, Product: pairsWork.Product}, []*fn.Form{
			unicodeILike("ilike", false), unicodeILike("not_ilike", true),
			likeEscaped("ilike", false, matchLowered), likeEscaped("not_ilike", true, matchLowered),
		}))
	return fn.Variants(fn.UnicodeVariant, forms)
}

func isASCII[S fn.BytesOrString](s S) bool {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// unicodeCase defines a case conversion. lo to hi are the ASCII letters that mapping changes, for
// the ASCII fast path.
//
//go:noinline // if it were inlined, the calls in its closures would not be
func unicodeCase(name string, lo, hi byte, mapping func(rune) rune) *fn.Form {
	return textMap(name, func(s string) string {
		return string(ctype.AppendMapped(nil, s, mapping))
	}).Building(func(x *fn.Context, dst []byte, args []fn.Operand, i int) ([]byte, *value.Error) {
		s, from := args[0].Text(i), len(dst)
		if isASCII(s) {
			dst = fn.AppendASCII(dst, s, lo, hi)
		} else {
			dst = ctype.AppendMapped(dst, string(s), mapping)
		}
		if !x.Fits(len(dst) - from) {
			return nil, x.TooLong()
		}
		return dst, nil
	})
}

// unicodeInitcap converts the first character of each alphanumeric run to upper case and the rest
// to lower case.
func unicodeInitcap(s string) string {
	inside := false
	return string(ctype.AppendMapped(nil, s, func(r rune) rune {
		if inside {
			r = ctype.ToLower(r)
		} else {
			r = ctype.ToUpper(r)
		}
		inside = ctype.Is(r, ctype.Alnum)
		return r
	}))
}

func unicodeILike(name string, not bool) *fn.Form {
	return fn.Define(name, value.Bool,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if len(a[1].S) > MaxPattern {
				return value.NullDatum, errPatternLength
			}
			ok, err := likeResult(matchLowered(a[0].S, a[1].S))
			return value.NewBool(ok != not), err
		}, value.Text, value.Text)
}

// matchLowered implements ILIKE as PostgreSQL does, by converting both the text and the pattern to
// lower case.
func matchLowered(text, pattern string) matched {
	return matchLike(lowerBeyondASCII(text), lowerBeyondASCII(pattern), true)
}

// lowerBeyondASCII converts s to lower case unless it is pure ASCII, which matchLike folds itself.
func lowerBeyondASCII(s string) string {
	if isASCII(s) {
		return s
	}
	return string(ctype.AppendMapped(make([]byte, 0, len(s)), s, ctype.ToLower))
}
