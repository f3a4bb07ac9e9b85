package parse

import (
	"strings"
	"unicode/utf8"

	"weir/stream/cost"
)

// CutName is a name of more than MaxNameBytes, and what is left of it.
type CutName struct{ Whole, Cut string }

// CutNames cuts the long names in a text as PostgreSQL does, which the lexer would refuse. Spaces
// take the place of what is cut off, so that the positions of errors stay right. Strings are left
// alone, and so are names in backticks or with Unicode escapes.
func CutNames(text string, meter *cost.Meter) (_ string, names []CutName) {
	meter.Pay(len(text) / lexBytes)
	var out strings.Builder
	done := 0
	for i, end := 0, 0; i < len(text); i = end {
		end = skipName(text, i)
		written := text[i:end]
		if len(written) <= MaxNameBytes || i > 0 && text[i-1] == '&' && written[0] == '"' {
			continue
		}
		if i > 0 && isDigit(text[i-1]) && written[0] != '"' { // the rest of a number such as 0xFF
			continue
		}
		name, quoted := nameOf(written)
		if len(name) <= MaxNameBytes {
			continue
		}
		cut := strings.ToValidUTF8(name[:MaxNameBytes], "")
		names = append(names, CutName{name, cut})
		if quoted {
			cut = `"` + strings.ReplaceAll(cut, `"`, `""`) + `"`
		}
		out.WriteString(text[done:i])
		out.WriteString(cut)
		out.WriteString(strings.Repeat(" ", utf8.RuneCountInString(written)-utf8.RuneCountInString(cut)))
		done = end
	}
	if names == nil {
		return text, nil
	}
	return out.String() + text[done:], names
}

// IsLongName reports whether err is the lexer's refusal of a long name.
func IsLongName(err error) bool {
	e, ok := err.(*Error)
	return ok && e.SQLState == stateNameTooLong
}

// skipName is skipLexeme, except that it takes a name in double quotes or backticks as a whole.
func skipName(text string, i int) int {
	if text[i] == '`' {
		return i + 2 + strings.IndexByte(text[i+1:], '`')
	}
	end := skipLexeme(text, i)
	for text[i] == '"' && end < len(text) && text[end] == '"' {
		end = skipLexeme(text, end)
	}
	return end
}

// nameOf returns the name that a lexeme stands for, or "" if it is none.
func nameOf(written string) (name string, quoted bool) {
	switch {
	case written[0] == '"' && strings.Count(written, `"`)%2 == 0:
		return strings.ReplaceAll(written[1:len(written)-1], `""`, `"`), true
	case !startsName(written[0]) || written[1] == '\'':
		return "", false
	}
	folded := []byte(written)
	for i, c := range folded {
		if 'A' <= c && c <= 'Z' {
			folded[i] += 'a' - 'A'
		}
	}
	return string(folded), false
}
