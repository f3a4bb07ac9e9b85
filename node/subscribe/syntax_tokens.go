package subscribe

import (
	"iter"

	"weir/stream/sql/parse"
)

// statements cuts the tokens of a text into those of each statement. Nothing between two semicolons
// is none.
func statements(toks []parse.Token) iter.Seq[[]parse.Token] {
	return func(yield func([]parse.Token) bool) {
		first := 0
		for i := 0; i <= len(toks); i++ {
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

// Reader reads the tokens of one statement, for grammars that are a node's own.
type Reader struct {
	Text   string // the whole text
	Tokens []parse.Token
	At     int // the next one
}

// Word passes over the unquoted words, if they stand here.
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

// Sign passes over a character, if it stands here.
func (r *Reader) Sign(c string) bool {
	text, ok := r.Value(parse.Sign)
	if ok && text != c {
		r.At--
	}
	return ok && text == c
}

// Value passes over a token of one of some kinds, if one stands here.
func (r *Reader) Value(kinds ...parse.TokenKind) (text string, ok bool) {
	if r.Done() {
		return "", false
	}
	for _, k := range kinds {
		if t := r.Tokens[r.At]; t.Kind == k {
			r.At++
			return t.Text, true
		}
	}
	return "", false
}

// Name reads a name.
func (r *Reader) Name() (string, error) {
	if !r.Done() && !r.Tokens[r.At].Reserved {
		if name, ok := r.Value(parse.Word, parse.Quoted); ok {
			return name, nil
		}
	}
	return "", r.Syntax()
}

// Done reports whether all tokens are read.
func (r *Reader) Done() bool { return r.At == len(r.Tokens) }

// Syntax is the error of the next token.
func (r *Reader) Syntax() error { return parse.SyntaxError(r.Text, r.Tokens, r.At) }
