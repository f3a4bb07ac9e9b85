package parse

import (
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/multigres/multigres/go/common/parser"

	"weir/stream/cost"
)

// This file charges for the inputs on which the lexer or the grammar takes quadratic time. Both go
// on after some errors, and count the lines before each of them.

// scanBytes is the number of bytes that are copied or searched for one tick.
const scanBytes = 32

// payBadEscapes pays for the errors in E'...'. It runs before the lexer, so it counts all malformed
// escapes after the first place where such a string may begin.
func payBadEscapes(text string, meter *cost.Meter) {
	if !meter.On() || !strings.Contains(text, `\`) {
		return
	}
	for i, escapes := 0, false; i+1 < len(text); i++ {
		switch {
		case !escapes:
			escapes = text[i]|0x20 == 'e' && text[i+1] == '\'' && (i == 0 || !startsName(text[i-1]))
		case text[i] == '\\':
			n, ok := escapeLength(text[i:])
			if i += n - 1; !ok {
				meter.Pay(lexTicks + i/scanBytes)
			}
		}
	}
}

// escapeLength reports whether the escape at the start of s is well-formed, and how many bytes can
// be skipped without missing the next one.
func escapeLength(s string) (n int, ok bool) {
	number := func(from, digits, base int) rune {
		v, err := strconv.ParseUint(s[from:min(from+digits, len(s))], base, 31)
		if err != nil {
			return -1
		}
		return rune(v)
	}
	switch s[1] {
	case 'x':
		return 2, number(2, 1, 16) >= 0
	case '4', '5', '6', '7':
		return 2, number(1, 3, 8) < 0o400
	case 'U':
		return 2, utf8.ValidRune(number(2, 8, 16))
	case 'u':
		if len(s) >= 12 && s[6:8] == `\u` &&
			utf16.DecodeRune(number(2, 4, 16), number(8, 4, 16)) != utf8.RuneError {
			return 12, true
		}
		return 2, utf8.ValidRune(number(2, 4, 16))
	}
	return 2, true
}

// payToken pays for the text after a token that the lexer has also read: all operator signs that
// follow it, and the whole rest at a dollar sign other than that of a parameter.
func payToken(text string, t token, meter *cost.Meter) {
	if !meter.On() {
		return
	}
	rest := text[min(t.end, len(text)):]
	meter.Pay(2 * (len(rest) - len(strings.TrimLeft(rest, operatorSigns))))
	if t.kind != parser.PARAM && text[t.start] == '$' {
		meter.Pay((len(text) - t.start) / scanBytes)
	}
}

// payGrammar pays for the tokens at which the grammar can report an error and go on, and for long
// dotted names, which it copies for each part. The text of the statement begins at offset.
func payGrammar(toks []token, offset int, meter *cost.Meter) {
	role := len(toks) > 1 && (toks[1].is("role") || toks[1].is("user") || toks[1].is("group"))
	parts := 0
	for i, t := range toks {
		mayFail := role
		switch t.kind {
		case parser.UNIQUE, parser.ENCODING, parser.ISNULL, parser.NOTNULL, parser.SET:
			mayFail = true
		case parser.IS:
			mayFail = i > 0 && toks[i-1].kind == parser.NULL_P
		case '.':
			if parts++; i < 2 || !toks[i-2].punct('.') {
				parts = 0
			}
			meter.Pay(parts / 2)
		}
		if mayFail {
			meter.Pay(max(0, t.start-offset) / scanBytes)
		}
	}
}
