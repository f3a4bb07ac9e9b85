package source

import (
	"testing"

	"weir/edge/frame"
)

// TestLongMessage: a message that is too long is a gap, and stops no source.
func TestLongMessage(t *testing.T) {
	m, err := NewMessages("json")
	if err != nil {
		t.Fatal(err)
	}
	for n, torn := range map[int]bool{maxMessage: false, maxMessage + 1: true} {
		m.Each(make([]byte, n), func(f frame.Frame) {
			if (f.Incomplete != "") != torn {
				t.Errorf("%d bytes: %q", n, f.Incomplete)
			}
		})
	}
}
