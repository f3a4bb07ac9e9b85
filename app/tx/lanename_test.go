package tx

import (
	"math"
	"strings"
	"testing"
)

// TestNamesOfSystemLanes checks that LaneFor stays within the limit on names for writers up to
// MaxPlacedWriter, and that CutLane accepts exactly its results.
func TestNamesOfSystemLanes(t *testing.T) {
	for n, fits := range map[int]bool{MaxPlacedWriter: true, MaxPlacedWriter + 1: false} {
		writer := strings.Repeat("w", n)
		name := LaneFor(writer, math.MaxUint32)
		if err := CheckName("writer", name, DefaultLimits()); (err == nil) != fits {
			t.Errorf("a writer of %d bytes: %v", n, err)
		}
		if w, r, ok := CutLane(name); !ok || w != writer || r != math.MaxUint32 {
			t.Errorf("%q is cut into %q and %d", name, w, r)
		}
	}
	if w, r, ok := CutLane(LaneFor("a@1", 2)); !ok || w != "a@1" || r != 2 {
		t.Errorf("a name with an @: %q, %d", w, r)
	}
	for _, name := range []string{"", "w", "w@", "w@x", "w@01", "w@+1", "w@4294967296"} {
		if w, r, ok := CutLane(name); ok {
			t.Errorf("%q is cut into %q and %d", name, w, r)
		}
	}
}
