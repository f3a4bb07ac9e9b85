package format

import (
	"testing"

	"weir/internal/fuzztest"
	"weir/stream/texttype"
	"weir/stream/value"
)

func TestLongMACAddressTakesNoQuadraticTime(t *testing.T) {
	long := make([]byte, 32<<10)
	fuzztest.Bounded(t, len(long), func() {
		if _, err := Parse(value.Spelled(texttype.MACAddr), long, "parameter"); err == nil {
			t.Error("it is accepted")
		}
	})
}

func TestWrongCountOfPointsIsRefused(t *testing.T) {
	for count, valid := range map[byte]bool{1: false, 2: true, 3: false} {
		polygon := append([]byte{0, 0, 0, count}, make([]byte, 2*16)...)
		_, err := Parse(value.Spelled(texttype.Polygon), polygon, "parameter")
		if (err == nil) != valid {
			t.Errorf("two points with a count of %d: %v", count, err)
		}
	}
}
