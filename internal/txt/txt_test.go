package txt

import (
	"errors"
	"io"
	"testing"
	"unicode/utf8"
)

// The characters are from Unicode 15.0 (U+1FAE8) and 16.0 (U+1FAE9, U+1C89, U+A7CB).
func TestLaterCharactersAreUnknown(t *testing.T) {
	const text = "é\U0001fae8\U0001fae9\u1c89\xff"
	const quoted = "\"é\U0001fae8" + `\U0001fae9\u1c89\xff"`
	err := Errorf("%q: %w", text, io.EOF)
	for _, c := range [][2]string{
		{Quote(text), quoted},
		{Sprintf("%q %s %d", text, text, 0x1fae9), quoted + " " + text + " 129769"},
		{Sprintf("%q %q", '\u1c89', []string{text}), `'\u1c89' [` + quoted + "]"},
		{err.Error(), quoted + ": EOF"},
		{ToLower("É\ua7cb\u1c89"), "é\ua7cb\u1c89"},
		{ToUpper("é\u0264"), "É\u0264"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %+q, want %+q", c[0], c[1])
		}
	}
	if !errors.Is(err, io.EOF) || IsLetter('\u1c89') || !IsLetter('é') {
		t.Error("the error is not wrapped, or a letter is misclassified")
	}
}

// A later toolchain could reclassify an old character. The counts are those of Unicode 15.0.
func TestOldCharactersKeepTheirClasses(t *testing.T) {
	letters := 0
	for r := range rune(utf8.MaxRune + 1) {
		if IsLetter(r) {
			letters++
		}
	}
	if letters != 136104 {
		t.Errorf("%d letters", letters)
	}
}
