package subscribe

import (
	"errors"
	"strings"
	"unicode/utf8"

	"weir/node/pgwire"
	"weir/stream/sql/parse"
)

// Share divides the statements of a text between two parsers. own parses one statement, or returns
// nil to leave it to others. others receives the text with own's statements blanked out, so that
// character positions are preserved.
func Share(
	text string, toks []parse.Token, own func(one []parse.Token) (pgwire.Statement, error),
	others func(text string) ([]pgwire.Statement, error),
) (out []pgwire.Statement, err error) {
	var rest strings.Builder
	at := 0
	for one := range statements(toks) {
		st, err := own(one)
		if err != nil {
			return nil, err
		}
		if out = append(out, st); st != nil {
			from, to := one[0].Start, one[len(one)-1].End
			rest.WriteString(text[at:from])
			rest.WriteString(strings.Repeat(" ", utf8.RuneCountInString(text[from:to])))
			at = to
		}
	}
	if at == 0 {
		return others(text)
	}
	rest.WriteString(text[at:])
	left, err := others(rest.String())
	if err != nil {
		return nil, err
	}
	for i := range out {
		if out[i] != nil {
			continue
		}
		if len(left) == 0 {
			return nil, errors.New("the session parsed fewer statements than expected")
		}
		out[i], left = left[0], left[1:]
	}
	return out, nil
}
