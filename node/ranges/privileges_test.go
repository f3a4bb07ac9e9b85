package ranges

import (
	"testing"

	"weir/app/units"
	"weir/client/ranges"
)

// TestStreamOf checks that a request for watermarks must stay within the keys of one stream, so
// that privileges can be checked.
func TestStreamOf(t *testing.T) {
	from, to := units.RelationPrefix(7), units.RelationPrefix(8)
	below := append([]byte{units.Tag - 1}, from[1:]...)
	for _, c := range []struct {
		lo, hi []byte
		ok     bool
	}{
		{from, to, true},
		{units.ProducerKey(7, 0, "p"), to, true},
		{from, append(to, 0), false},
		{from[:4], to, false},
		{below, to, false}, // all streams up to 7
	} {
		if id, ok := streamOf(&ranges.Tree{Lo: c.lo, Hi: c.hi}); ok != c.ok || ok && id != 7 {
			t.Errorf("%x to %x: %d, %t", c.lo, c.hi, id, ok)
		}
	}
}
