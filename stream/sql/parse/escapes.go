package parse

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser"

	"weir/stream/cost"
)

// plainEscapes replaces \v in escape strings with the letter v, which is its meaning in PostgreSQL
// 15. The lexer would produce a vertical tab. Spaces after the string preserve all byte offsets.
func plainEscapes(text string, toks []token, meter *cost.Meter) (string, []token, error) {
	var out []byte
	for _, t := range toks {
		if t.kind != parser.SCONST || !strings.HasPrefix(strings.ToLower(text[t.start:t.end]), "e'") {
			continue
		}
		var plain []byte
		for i := t.start; i < t.end; i++ {
			if text[i] == '\\' && i+1 < t.end {
				i++
				if text[i] != 'v' {
					plain = append(plain, '\\')
				}
			}
			plain = append(plain, text[i])
		}
		if len(plain) == t.end-t.start {
			continue
		}
		if out == nil {
			out = []byte(text)
		}
		blank(out[t.start:t.end])
		copy(out[t.start:], plain)
	}
	if out == nil {
		return text, toks, nil
	}
	toks, err := lexWithin(string(out), anySize, meter)
	return string(out), toks, err
}
