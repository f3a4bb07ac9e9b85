package texts

import (
	"strings"
	"testing"

	"weir/stream/fn"
	"weir/stream/value"
)

// TestAppendPart compares the search by words with strings.Split. The other bytes differ from the
// separator only in their lowest or highest bit.
func TestAppendPart(t *testing.T) {
	text := func(s string) fn.Operand {
		return fn.Single(value.FromDatums(value.Of(value.Text), value.NewText(s)))
	}
	for _, s := range words(6, "/", ".", "\u00af", "abcde") {
		fields := append(strings.Split(s, "/"), "")
		for i, want := range fields {
			n := value.FromDatums(value.Of(value.Int4), value.NewInt4(int32(i+1)))
			got, err := appendPart(nil, nil, []fn.Operand{text(s), text("/"), fn.Single(n)}, 0)
			if err != nil || string(got) != want {
				t.Fatalf("field %d of %q is %q, want %q: %v", i+1, s, got, want, err)
			}
		}
	}
}
