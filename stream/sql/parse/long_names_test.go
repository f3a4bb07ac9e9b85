package parse

import (
	"strings"
	"testing"
)

func TestLongNamesAreCut(t *testing.T) {
	most := strings.Repeat("a", MaxNameBytes)
	for _, c := range []struct{ text, want string }{
		{most, most},
		{most + "B.x", most + " .x"},
		{`"` + most + `"`, `"` + most + `"`},
		{`"` + most + `b c"`, `"` + most + `"   `},
		{`"""` + most + `"`, `"""` + most[1:] + `" `},
		{most[1:] + "äb", most[1:] + "  "}, // never within a character
		{`"` + most + `b`, ""},
		{"'" + most + "b' E'" + most + "b' $$" + most + "b$$ /*" + most + "b*/ --" + most + "b", ""},
		{"`" + most + "b` `", ""},
		{"0x" + most, ""},
		{`U&"` + most + `b"`, ""},
	} {
		if c.want == "" {
			c.want = c.text
		}
		if got, names := CutNames(c.text, nil); got != c.want || (names == nil) != (got == c.text) {
			t.Errorf("%s: got %q, %v", c.text, got, names)
		}
	}
}
