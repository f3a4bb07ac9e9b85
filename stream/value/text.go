package value

import (
	"bytes"
	"encoding/binary"
	"unicode/utf8"
)

// ValidText reports whether b may be a text: UTF-8 without NUL.
func ValidText(b []byte) bool { return utf8.Valid(b) && bytes.IndexByte(b, 0) < 0 }

// CheckText returns the error of a text that is not valid UTF-8 without NUL.
func CheckText(s string) *Error {
	for i := range len(s) {
		if s[i] == 0 {
			return ErrTextNUL
		}
	}
	if !utf8.ValidString(s) {
		return ErrTextInvalidUTF8
	}
	return nil
}

// IsASCII reports whether b has only ASCII characters other than NUL, and is therefore valid text.
func IsASCII(b []byte) bool {
	const ones = 0x0101010101010101
	var high uint64
	if len(b) < 8 {
		for _, c := range b {
			high |= uint64(c | (c - 1))
		}
	} else {
		for at := 0; at < len(b); at += 8 {
			word := binary.LittleEndian.Uint64(b[min(at, len(b)-8):])
			high |= word | (word - ones)
		}
	}
	return high&(0x80*ones) == 0
}
