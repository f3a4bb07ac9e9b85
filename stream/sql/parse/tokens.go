package parse

import "github.com/multigres/multigres/go/common/parser"

// Token is a lexical token, for callers that parse a small grammar of their own with SQL's lexical
// rules.
type Token struct {
	Start, End int    // byte offsets
	Text       string // a case-folded name, an unescaped string, or else the source text
	Kind       TokenKind
	Reserved   bool // a reserved word, which cannot be a name
}

// TokenKind classifies a token.
type TokenKind uint8

// The kinds of tokens.
const (
	Sign   TokenKind = iota // an operator or a single character
	Word                    // an unquoted name or keyword, in lower case
	Quoted                  // a quoted name
	String
	Number
)

// Tokens splits a text into tokens as Parse does, with the same limits.
func Tokens(text string) ([]Token, error) {
	text, _ = plainBackticks(text) // Parse reports the error
	toks, err := lexBounded(text)
	if err != nil {
		return nil, err
	}
	out := make([]Token, len(toks))
	for i, t := range toks {
		out[i] = Token{Start: t.start, End: t.end, Text: t.str}
		switch {
		case t.quoted:
			out[i].Kind = Quoted
		case t.word():
			out[i].Kind, out[i].Reserved = Word, t.keyword && reserved(t.str)
		case t.kind == parser.SCONST:
			out[i].Kind = String
		case t.kind == parser.ICONST || t.kind == parser.FCONST:
			out[i].Kind = Number
		}
	}
	return out, nil
}

// SyntaxError returns the error for the unexpected token toks[at]. If at is past the last token, it
// returns the error for an unexpected end of input.
func SyntaxError(text string, toks []Token, at int) *Error {
	if at < len(toks) {
		t := toks[at]
		return syntaxAt(text, token{start: t.Start, end: t.End}, "syntax error").(*Error)
	}
	end := 0
	if len(toks) > 0 {
		end = toks[len(toks)-1].End
	}
	return &Error{
		SQLState: stateSyntax, Message: "syntax error at end of input", Position: position(text, end),
	}
}
