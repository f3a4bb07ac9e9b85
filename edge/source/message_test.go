package source

import (
	"testing"

	"weir/edge/frame"
)

// TestLongMessage checks that an oversized message becomes a gap and does not stop the source.
func TestLongMessage(t *testing.T) {
	m, err := NewMessageSplitter("json")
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
