package parse

import (
	"strings"

	"weir/internal/substr"
)

// plainBackticks rewrites each name in backticks as a name in double quotes, in as many bytes. The
// name is folded to lower case, because in Flink `dateTime` and dateTime are the same column.
// PostgreSQL allows a backtick only in the name of a user-defined operator, which Weir lacks.
//
// The text is usable for finding tokens even if there is an error.
func plainBackticks(text string) (_ string, err error) {
	if strings.IndexByte(text, '`') < 0 {
		return text, nil
	}
	out := []byte(text)
	for i := 0; i < len(text); {
		if text[i] != '`' {
			i = skipLexeme(text, i)
			continue
		}
		to := i + 1
		out[i] = '"'
		for i++; i < len(text); i++ {
			c := text[i]
			switch {
			case strings.HasPrefix(text[i:], "``"):
				i++
			case c == '`':
				c = '"'
			case c == '"':
				c = '_'
				if err == nil {
					err = &Error{
						SQLState: stateSyntax, Message: "a name in backticks cannot contain a double quote",
						Hint: "Write the name in double quotes.", Position: position(text, i),
					}
				}
			case 'A' <= c && c <= 'Z':
				c += 'a' - 'A'
			}
			out[to] = c
			if to++; c == '"' {
				i++
				break
			}
		}
		blank(out[to:i])
	}
	return string(out), err
}

// skipLexeme returns the end of the comment, string, name or single byte at text[i].
func skipLexeme(text string, i int) int {
	past := func(from int, closer string) int {
		if n := substr.Index(text[from:], closer); n >= 0 {
			return from + n + len(closer)
		}
		return len(text)
	}
	switch rest := text[i:]; {
	case strings.HasPrefix(rest, "--"):
		if n := strings.IndexAny(rest, "\r\n"); n >= 0 {
			return i + n
		}
		return len(text)
	case strings.HasPrefix(rest, "/*"):
		return skipComment(text, i)
	case rest[0] == '\'' || rest[0] == '"': // a doubled quote reads as two adjacent strings
		return past(i+1, rest[:1])
	case strings.HasPrefix(rest, "e'") || strings.HasPrefix(rest, "E'"):
		return skipEscapeString(text, i+2)
	case rest[0] == '$':
		n := 1
		for n < len(rest) && (startsName(rest[n]) || n > 1 && isDigit(rest[n])) {
			n++
		}
		if n < len(rest) && rest[n] == '$' {
			return past(i+n+1, rest[:n+1])
		}
	case startsName(rest[0]):
		for i < len(text) && (startsName(text[i]) || isDigit(text[i]) || text[i] == '$') {
			i++
		}
		return i
	}
	return i + 1
}

// skipComment returns the end of the block comment at text[i]. Such comments nest.
func skipComment(text string, i int) int {
	for depth := 0; i < len(text); i++ {
		if strings.HasPrefix(text[i:], "/*") {
			depth, i = depth+1, i+1
		} else if strings.HasPrefix(text[i:], "*/") {
			if depth, i = depth-1, i+1; depth == 0 {
				return i + 1
			}
		}
	}
	return len(text)
}

// skipEscapeString returns the end of the E'...' string whose contents begin at text[i]. A string
// that continues on a later line remains an escape string.
func skipEscapeString(text string, i int) int {
	for ; i < len(text); i++ {
		if text[i] == '\\' {
			i++
		} else if text[i] == '\'' {
			next := i + 1
			for next < len(text) && (text[next] <= ' ' || strings.HasPrefix(text[next:], "--")) {
				next = skipLexeme(text, next)
			}
			if next == len(text) || text[next] != '\'' {
				return next
			}
			i = next
		}
	}
	return len(text)
}

func startsName(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' || c == '_' || c >= 0x80 }

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
