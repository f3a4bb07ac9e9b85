package plpgsql

import (
	"slices"
	"strings"

	"weir/internal/txt"
	"weir/stream/sql/parse"
)

// lexer is a position in the tokens of a body.
type lexer struct {
	source string
	tokens []parse.Token
	pos    int

	counted, lines int // lines is the number of newlines in source[:counted]
}

// endOfInput can be passed to textUntil.
const endOfInput = ""

func (l *lexer) atEnd() bool { return l.pos >= len(l.tokens) }

// isAt reports whether token i is an unquoted word or a sign.
func (l *lexer) isAt(i int, text string) bool {
	if i >= len(l.tokens) {
		return text == endOfInput
	}
	t := l.tokens[i]
	return t.Text == text && (t.Kind == parse.Word || t.Kind == parse.Sign)
}

// is reports whether the current token is one of the words or signs.
func (l *lexer) is(texts ...string) bool {
	return slices.ContainsFunc(texts, func(t string) bool { return l.isAt(l.pos, t) })
}

// accept consumes the current token if it is one of the words or signs.
func (l *lexer) accept(texts ...string) bool {
	ok := l.is(texts...)
	if ok {
		l.pos++
	}
	return ok
}

// expect consumes a sequence of words or signs.
func (l *lexer) expect(texts ...string) {
	for _, t := range texts {
		if !l.accept(t) {
			l.unexpected()
		}
	}
}

func (l *lexer) isKind(kind parse.TokenKind) bool {
	return !l.atEnd() && l.tokens[l.pos].Kind == kind
}

// isName reports whether token i is an identifier, a keyword or a parameter such as $1.
func (l *lexer) isName(i int) bool {
	if i >= len(l.tokens) {
		return false
	}
	t := l.tokens[i]
	return t.Kind == parse.Word || t.Kind == parse.Quoted || t.Kind == parse.Sign && t.Text[0] == '$'
}

func (l *lexer) name() string { return l.take(l.isName(l.pos)) }

// take consumes the current token, which must be of the expected kind, and returns its text.
func (l *lexer) take(expected bool) string {
	if !expected {
		l.unexpected()
	}
	l.pos++
	return l.tokens[l.pos-1].Text
}

// text returns the source of the tokens lo to hi-1.
func (l *lexer) text(lo, hi int) string {
	if lo >= hi {
		return ""
	}
	return l.source[l.tokens[lo].Start:l.tokens[hi-1].End]
}

// skipTo advances to the first of the words or signs that is outside parentheses and brackets.
func (l *lexer) skipTo(ends ...string) {
	for depth := 0; depth > 0 || !l.is(ends...); l.pos++ {
		switch {
		case l.is("(", "["):
			depth++
		case l.is(")", "]") && depth > 0:
			depth--
		case l.is(")", "]", ";", endOfInput):
			l.unexpected()
		}
	}
}

// textUntil is like skipTo, and returns the text that it skips, which must not be empty.
func (l *lexer) textUntil(ends ...string) string {
	start := l.pos
	if l.skipTo(ends...); l.pos == start {
		l.fail("42601", "missing expression%s", l.near())
	}
	return l.text(start, l.pos)
}

// line returns the line of the current token.
func (l *lexer) line() int {
	to := len(l.source)
	if !l.atEnd() {
		to = l.tokens[l.pos].Start
	}
	if to < l.counted {
		l.lines -= strings.Count(l.source[to:l.counted], "\n")
	} else {
		l.lines += strings.Count(l.source[l.counted:to], "\n")
	}
	l.counted = to
	return 1 + l.lines
}

func (l *lexer) near() string {
	return strings.TrimPrefix(parse.SyntaxError(l.source, l.tokens, l.pos).Message, "syntax error")
}

func (l *lexer) unexpected() { l.fail("42601", "syntax error%s", l.near()) }

func (l *lexer) fail(state, format string, args ...any) {
	panic(&parse.Error{SQLState: state, Message: txt.Sprintf(format, args...)})
}
