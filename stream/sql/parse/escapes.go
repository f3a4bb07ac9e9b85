package parse

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/multigres/multigres/go/common/parser"

	"weir/internal/txt"
	"weir/stream/cost"
)

// An unescaper is given the text after a backslash. If the lexer would misread that escape, it
// returns the byte that the escape means, and its length without the backslash. Otherwise n is 0.
type unescaper func(rest string) (c byte, n int)

// letterEscape reads \v as the letter v, like PostgreSQL 15. The lexer produces a vertical tab.
func letterEscape(rest string) (c byte, n int) {
	if rest[0] == 'v' {
		return 'v', 1
	}
	return 0, 0
}

// byteEscape reads the escapes of bytes outside ASCII. The lexer takes \303 and \xc3 for code
// points, and repeats a part of any other such character that follows a backslash.
func byteEscape(rest string) (c byte, n int) {
	if rest[0] >= utf8.RuneSelf {
		return rest[0], 1
	}
	if len(rest) < 3 {
		return 0, 0
	}
	digits, base := rest[:3], 8
	if rest[0] == 'x' {
		digits, base = rest[1:3], 16
	} else if !isDigit(rest[0]) {
		return 0, 0
	}
	if v, err := strconv.ParseUint(digits, base, 8); err == nil && v >= utf8.RuneSelf {
		return byte(v), 3
	}
	return 0, 0
}

func anyEscape(rest string) (c byte, n int) {
	if c, n = letterEscape(rest); n == 0 {
		return byteEscape(rest)
	}
	return c, n
}

// plainEscapes replaces escapes in E'...' by their bytes. Spaces after the string preserve all byte
// offsets.
func plainEscapes(
	text string, toks []token, unescape unescaper, meter *cost.Meter,
) (string, []token, error) {
	var out []byte
	for _, t := range toks {
		if t.kind != parser.SCONST || !strings.HasPrefix(txt.ToLower(text[t.start:t.end]), "e'") {
			continue
		}
		var plain []byte
		for i := t.start; i < t.end; i++ {
			if text[i] != '\\' || i+1 == t.end {
				plain = append(plain, text[i])
			} else if c, n := unescape(text[i+1 : t.end]); n > 0 {
				plain, i = append(plain, c), i+n
			} else {
				plain, i = append(plain, text[i:i+2]...), i+1
			}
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

// checkDecoded rejects a string or a name whose escapes give a value that no row or plan can hold.
func checkDecoded(text string, toks []token) error {
	for _, t := range toks {
		if (t.kind == parser.SCONST || t.quoted) && badByte(t.str) >= 0 {
			return &Error{
				SQLState: stateBadUTF8, Message: "an escape sequence gives NUL or invalid UTF-8",
				Position: position(text, t.start), Hint: `Write binary data as '\x00ff'::bytea.`,
			}
		}
	}
	return nil
}
