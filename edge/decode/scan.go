package decode

import "strings"

// maxDepth is the maximum nesting depth of JSON values, the same as in encoding/json.
const maxDepth = 10_000

// skipSpace returns the index of the first byte at or after at that is not white space.
func skipSpace(text string, at int) int {
	for ; at < len(text); at++ {
		if c := text[at]; c != ' ' && c != '\n' && c != '\t' && c != '\r' {
			break
		}
	}
	return at
}

// scan returns the end of the JSON value that starts at index at, or -1 if it is not valid.
func scan(text string, at, depth int) int {
	if at >= len(text) || depth > maxDepth {
		return -1
	}
	switch c := text[at]; c {
	case '"':
		return scanString(text, at)
	case '{', '[':
		return scanNested(text, at, depth, c == '{')
	case 't':
		return scanLiteral(text, at, "true")
	case 'f':
		return scanLiteral(text, at, "false")
	case 'n':
		return scanLiteral(text, at, "null")
	}
	return scanNumber(text, at)
}

func scanLiteral(text string, at int, w string) int {
	if strings.HasPrefix(text[at:], w) {
		return at + len(w)
	}
	return -1
}

func scanString(text string, at int) int {
	if at >= len(text) || text[at] != '"' {
		return -1
	}
	for at++; at < len(text); at++ {
		switch c := text[at]; {
		case c == '"':
			return at + 1
		case c < ' ':
			return -1
		case c != '\\':
		case at+1 < len(text) && text[at+1] == 'u':
			if at+6 > len(text) || strings.Trim(text[at+2:at+6], "0123456789abcdefABCDEF") != "" {
				return -1
			}
			at += 5
		case at+1 < len(text) && strings.IndexByte(`"\/bfnrt`, text[at+1]) >= 0:
			at++
		default:
			return -1
		}
	}
	return -1
}

func scanNested(text string, at, depth int, object bool) int {
	end := text[at] + 2 // in ASCII, '['+2 is ']' and '{'+2 is '}'
	if at = skipSpace(text, at+1); at < len(text) && text[at] == end {
		return at + 1
	}
	for {
		if object {
			if at = skipName(text, at); at < 0 {
				return -1
			}
		}
		if at = scan(text, at, depth+1); at < 0 {
			return -1
		}
		at = skipSpace(text, at)
		switch {
		case at == len(text) || text[at] != ',' && text[at] != end:
			return -1
		case text[at] == end:
			return at + 1
		}
		at = skipSpace(text, at+1)
	}
}

// skipName skips a member's name and the colon after it. It returns the index of the value, or -1
// on a syntax error.
func skipName(text string, at int) int {
	if at = scanString(text, at); at < 0 {
		return -1
	}
	if at = skipSpace(text, at); at == len(text) || text[at] != ':' {
		return -1
	}
	return skipSpace(text, at+1)
}

func scanNumber(text string, at int) int {
	if at < len(text) && text[at] == '-' {
		at++
	}
	first := at
	if at = digitsEnd(text, at); at == first || text[first] == '0' && at > first+1 {
		return -1
	}
	if at < len(text) && text[at] == '.' {
		if first, at = at+1, digitsEnd(text, at+1); at == first {
			return -1
		}
	}
	if at < len(text) && text[at]|0x20 == 'e' {
		if at++; at < len(text) && (text[at] == '+' || text[at] == '-') {
			at++
		}
		if first, at = at, digitsEnd(text, at); at == first {
			return -1
		}
	}
	return at
}

func digitsEnd(text string, at int) int {
	for at < len(text) && text[at] >= '0' && text[at] <= '9' {
		at++
	}
	return at
}
