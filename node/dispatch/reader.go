package dispatch

import (
	"iter"
	"slices"

	"weir/stream/sql/parse"
)

// statements splits tokens at semicolons, and skips empty statements.
func statements(toks []parse.Token) iter.Seq[[]parse.Token] {
	return func(yield func([]parse.Token) bool) {
		first := 0
		for i := 0; i <= len(toks); i++ {
			if r := (Reader{Tokens: toks, At: i}); i > first && r.Word("begin", "atomic") {
				i = parse.AtomicEnd(toks, i) // the body of a routine has semicolons
			}
			if r := (Reader{Tokens: toks[first:]}); i == first+4 &&
				r.Word("execute", "statement", "set", "begin") { // no semicolon follows it
				if !yield(toks[first:i:i]) {
					return
				}
				first = i
			}
			if i < len(toks) && (toks[i].Kind != parse.Sign || toks[i].Text != ";") {
				continue
			}
			if i > first && !yield(toks[first:i:i]) {
				return
			}
			first = i + 1
		}
	}
}

// Reader consumes the tokens of one statement, for the hand-written parsers of node-local
// statements.
type Reader struct {
	Text   string // the entire query text
	Tokens []parse.Token
	At     int // index of the next token
}

// Word consumes the given sequence of unquoted words, and reports whether it was present.
func (r *Reader) Word(words ...string) bool {
	if r.At+len(words) > len(r.Tokens) {
		return false
	}
	for i, w := range words {
		if t := r.Tokens[r.At+i]; t.Kind != parse.Word || t.Text != w {
			return false
		}
	}
	r.At += len(words)
	return true
}

// Sign consumes the punctuation character c, and reports whether it was present.
func (r *Reader) Sign(c string) bool {
	text, ok := r.Value(parse.Sign)
	if ok && text != c {
		r.At--
	}
	return ok && text == c
}

// Value consumes the next token if it is of one of the given kinds.
func (r *Reader) Value(kinds ...parse.TokenKind) (text string, ok bool) {
	if r.Done() || !slices.Contains(kinds, r.Tokens[r.At].Kind) {
		return "", false
	}
	r.At++
	return r.Tokens[r.At-1].Text, true
}

// Name consumes an identifier.
func (r *Reader) Name() (string, error) {
	if !r.Done() && !r.Tokens[r.At].Reserved {
		if name, ok := r.Value(parse.Word, parse.Quoted); ok {
			return name, nil
		}
	}
	return "", r.Syntax()
}

// Done reports whether all tokens have been consumed.
func (r *Reader) Done() bool { return r.At == len(r.Tokens) }

// Syntax returns a syntax error at the next token.
func (r *Reader) Syntax() error { return parse.SyntaxError(r.Text, r.Tokens, r.At) }

// Refuse returns an error that points at the token with index at.
func (r *Reader) Refuse(at int, state, message, hint string) error {
	e := parse.SyntaxError(r.Text, r.Tokens, at)
	e.SQLState, e.Message, e.Hint = state, message, hint
	return e
}

// End returns a syntax error if anything but semicolons follows.
func (r *Reader) End() error {
	for r.Sign(";") {
	}
	if r.Done() {
		return nil
	}
	return r.Syntax()
}

// QualifiedName consumes identifiers that are separated by dots, and returns them as written.
func (r *Reader) QualifiedName() (string, error) {
	for first := r.At; ; {
		if _, err := r.Name(); err != nil {
			return "", err
		}
		if !r.Sign(".") {
			return r.Text[r.Tokens[first].Start:r.Tokens[r.At-1].End], nil
		}
	}
}

// Parentheses consumes a parenthesised group, if one comes next, and returns the text inside it.
func (r *Reader) Parentheses() (inside string, ok bool, err error) {
	if !r.Sign("(") {
		return "", false, nil
	}
	for first, depth := r.At, 1; !r.Done(); {
		switch {
		case r.Sign("("):
			depth++
		case r.Sign(")"):
			if depth--; depth == 0 {
				return r.Text[r.Tokens[first].Start:r.Tokens[r.At-1].Start], true, nil
			}
		default:
			r.At++
		}
	}
	return "", false, r.Syntax()
}

// Source returns the statement as written.
func (r *Reader) Source() string { return r.SourceFrom(0) }

// SourceFrom returns the statement as written, starting at the token with index at.
func (r *Reader) SourceFrom(at int) string {
	return r.Text[r.Tokens[at].Start:r.Tokens[len(r.Tokens)-1].End]
}
