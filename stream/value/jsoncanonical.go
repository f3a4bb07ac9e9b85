package value

import (
	"bytes"
	"cmp"
	"strings"
)

// IsCanonicalJSON reports whether b is what ParseLosslessJSON returns. It takes one pass, because
// the documents of a signed batch are validated before anything is charged for them.
func IsCanonicalJSON(b []byte) bool {
	rest, ok := skipCanonical(b, 0)
	return ok && len(rest) == 0 && ValidText(b)
}

// skipCanonical returns the text after the canonical value at the start of b.
func skipCanonical(b []byte, depth int) (rest []byte, ok bool) {
	if len(b) == 0 {
		return nil, false
	}
	switch b[0] {
	case '[', '{':
		if depth >= MaxJSONDepth {
			return nil, false
		}
		return skipCanonicalMembers(b, depth+1)
	case '"':
		return skipCanonicalString(b)
	case 't':
		return bytes.CutPrefix(b, []byte("true"))
	case 'f':
		return bytes.CutPrefix(b, []byte("false"))
	case 'n':
		return bytes.CutPrefix(b, []byte("null"))
	}
	return skipCanonicalNumber(b)
}

// skipCanonicalMembers is skipCanonical for an array or an object.
func skipCanonicalMembers(b []byte, depth int) (rest []byte, ok bool) {
	object, end := b[0] == '{', byte(']')
	if object {
		end = '}'
	}
	if b = b[1:]; len(b) > 0 && b[0] == end {
		return b[1:], true
	}
	var previous []byte
	for first := true; ; first = false {
		if object {
			if rest, ok = skipCanonicalString(b); !ok || !bytes.HasPrefix(rest, []byte(": ")) {
				return nil, false
			}
			key := unquoteCanonical(b[:len(b)-len(rest)])
			if !first && cmp.Or(len(previous)-len(key), bytes.Compare(previous, key)) >= 0 {
				return nil, false
			}
			previous, b = key, rest[2:]
		}
		if b, ok = skipCanonical(b, depth); !ok || len(b) == 0 {
			return nil, false
		}
		if b[0] == end {
			return b[1:], true
		}
		if b, ok = bytes.CutPrefix(b, []byte(", ")); !ok {
			return nil, false
		}
	}
}

// shortEscapes has the character that each escape of two bytes stands for.
var shortEscapes = [256]byte{
	'"': '"', '\\': '\\', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t',
}

// canonicalEscape decodes the escape at the start of b. Its size is 0 if it is not canonical.
func canonicalEscape(b []byte) (c byte, size int) {
	if len(b) > 1 && shortEscapes[b[1]] != 0 {
		return shortEscapes[b[1]], 2
	}
	if len(b) < 6 || string(b[1:4]) != "u00" || b[4] != '0' && b[4] != '1' {
		return 0, 0
	}
	low := bytes.IndexByte([]byte("0123456789abcdef"), b[5])
	c = (b[4]-'0')<<4 | byte(low)
	if low < 0 || bytes.IndexByte([]byte("\x00\b\f\n\r\t"), c) >= 0 {
		return 0, 0
	}
	return c, 6
}

func skipCanonicalString(b []byte) (rest []byte, ok bool) {
	if len(b) == 0 || b[0] != '"' {
		return nil, false
	}
	for i, size := 1, 0; i < len(b) && b[i] >= ' '; i += size {
		if size = 1; b[i] == '"' {
			return b[i+1:], true
		} else if b[i] == '\\' {
			if _, size = canonicalEscape(b[i:]); size == 0 {
				break
			}
		}
	}
	return nil, false
}

// unquoteCanonical returns the contents of a canonical string.
func unquoteCanonical(b []byte) []byte {
	if b = b[1 : len(b)-1]; bytes.IndexByte(b, '\\') < 0 {
		return b
	}
	out := make([]byte, 0, len(b))
	for len(b) > 0 {
		c, size := b[0], 1
		if c == '\\' {
			c, size = canonicalEscape(b)
		}
		out, b = append(out, c), b[size:]
	}
	return out
}

// skipCanonicalNumber accepts a number without an exponent, leading zeros or a negative zero.
func skipCanonicalNumber(b []byte) (rest []byte, ok bool) {
	rest, negative := bytes.CutPrefix(b, []byte("-"))
	zero := true
	skipDigits := func() (n int) {
		for ; n < len(rest) && rest[n] >= '0' && rest[n] <= '9'; n++ {
			zero = zero && rest[n] == '0'
		}
		rest = rest[n:]
		return n
	}
	leadingZero := len(rest) > 0 && rest[0] == '0'
	if n := skipDigits(); n == 0 || n > 1 && leadingZero {
		return nil, false
	}
	if rest, ok = bytes.CutPrefix(rest, []byte(".")); ok && skipDigits() == 0 || negative && zero {
		return nil, false
	}
	number := b[:len(b)-len(rest)]
	if len(number) <= MaxPrecision {
		return rest, true
	}
	ok, _ = measureText(strings.TrimPrefix(string(number), "-"))
	return rest, ok
}
