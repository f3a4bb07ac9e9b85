package parse

import (
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser"

	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/cost"
)

// correct rewrites, in as many bytes, or rejects whatever the lexer or the grammar would give
// another meaning than PostgreSQL does.
func correct(text string, toks []token, rules protocol.Rules, meter *cost.Meter) (
	_ string, _ []token, err error,
) {
	unescape := anyEscape
	if rules.Has(legacy.ByteEscapesMisread) {
		unescape = letterEscape
	}
	if !rules.Has(legacy.VerticalTabEscape) {
		text, toks, err = plainEscapes(text, toks, unescape, meter)
	}
	if err == nil && !rules.Has(legacy.ShortFloatIsDouble) {
		text, toks, err = plainFloats(text, toks, meter)
	}
	if err == nil && !rules.Has(legacy.ByteEscapesMisread) {
		err = checkDecoded(text, toks)
	}
	if err == nil && !rules.Has(legacy.SubstringSwapsArguments) {
		err = checkSubstrings(text, toks)
	}
	if err == nil && !rules.Has(legacy.QuotedNameLosesReturn) {
		err = checkReturns(text, toks)
	}
	return text, toks, err
}

// plainFloats writes float(8) to float(24) as real. The grammar counts their bits as digits.
func plainFloats(text string, toks []token, meter *cost.Meter) (string, []token, error) {
	var out []byte
	for i := 0; i+3 < len(toks); i++ {
		if toks[i].kind != parser.FLOAT_P || !toks[i+1].punct('(') || !toks[i+3].punct(')') ||
			toks[i+2].kind != parser.ICONST || i > 0 && toks[i-1].punct('.') {
			continue
		}
		if bits, _ := strconv.Atoi(toks[i+2].str); 8 <= bits && bits <= 24 {
			if out == nil {
				out = []byte(text)
			}
			blank(out[toks[i].start:toks[i+3].end])
			copy(out[toks[i].start:], "real")
		}
	}
	if out == nil {
		return text, toks, nil
	}
	toks, err := lexWithin(string(out), anySize, meter)
	return string(out), toks, err
}

// checkReturns rejects a carriage return in a quoted name, which the lexer reads as a line feed.
func checkReturns(text string, toks []token) error {
	for _, t := range toks {
		if t.quoted && strings.Contains(text[t.start:t.end], "\r") && strings.Contains(t.str, "\n") {
			return &Error{
				SQLState: stateUnsupported, Message: "a carriage return in a name is not supported",
				Hint: "Use a space or a line feed.", Position: position(text, t.start),
			}
		}
	}
	return nil
}

// checkSubstrings rejects SUBSTRING(s FOR n FROM i), in which the grammar exchanges n and i.
func checkSubstrings(text string, toks []token) error {
	type group struct{ substring, hasFor bool }
	stack := make([]group, 1, 16)
	for i, t := range toks {
		switch top := &stack[len(stack)-1]; {
		case t.punct('('):
			stack = append(stack, group{substring: i > 0 && toks[i-1].kind == parser.SUBSTRING})
		case t.punct(')'):
			stack = stack[:max(1, len(stack)-1)]
		case !top.substring || !separatesArguments(toks, i):
		case t.is("for"):
			top.hasFor = true
		case top.hasFor:
			return &Error{
				SQLState: stateUnsupported, Message: "SUBSTRING with FOR before FROM is not supported",
				Hint: "Write FROM first.", Position: position(text, t.start),
			}
		}
	}
	return nil
}
