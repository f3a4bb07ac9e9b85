package parse

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser"
)

// Split splits a text of any length at the semicolons that end statements, for callers that send
// statements one at a time. It uses the same lexer as Parse. rest is the text after the last such
// semicolon, or empty if that contains no tokens. open reports whether rest has an unterminated
// quote or comment.
func Split(text string) (statements []string, rest string, open bool) {
	plain, _ := plainBackticks(text) // Parse reports the error
	lx := parser.NewLexer(plain)
	start, content := 0, false
	previous, atomic := 0, false // atomic is set inside BEGIN ATOMIC
	for {
		t := lx.NextToken()
		ends := t.Type == parser.END_P && (previous == ';' || previous == parser.ATOMIC)
		atomic = atomic && !ends || t.Type == parser.ATOMIC && previous == parser.BEGIN_P
		switch previous = t.Type; {
		case lx.HasErrors() || t.Type == parser.INVALID:
			for _, err := range lx.GetErrors() {
				open = open || strings.HasPrefix(err.Error(), "unterminated")
			}
			return statements, strings.TrimSpace(text[start:]), open
		case t.Type != parser.SCONST && strings.HasPrefix(text[t.Position:], "$$"):
			return statements, strings.TrimSpace(text[start:]), true // no closing $$ follows
		case t.Type == parser.EOF && !content:
			return statements, "", false
		case t.Type == parser.EOF:
			return statements, strings.TrimSpace(text[start:]), false
		case t.Type != ';' || atomic:
			content = true
			continue
		case content:
			statements = append(statements, strings.TrimSpace(text[start:t.Position]))
		}
		start, content = t.Position+1, false
	}
}
