package batch

import (
	"math"
	"testing"
)

func TestDuplicatesAtTheLimit(t *testing.T) {
	var d Duplicates
	if !d.Add(MaxDuplicates-MinCountedWeight) || !d.Add(MinCountedWeight-1) ||
		!d.AddPair(-2, MinCountedWeight/2) || d != MaxDuplicates {
		t.Errorf("the limit itself is refused, at %d", d)
	}
	if d.Add(MinCountedWeight) || d.Add(0) {
		t.Error("a total above the limit is accepted")
	}
	for _, pair := range [][2]int64{
		{MaxDuplicates + 1, 1}, {1 << 32, 1 << 32}, {math.MinInt64, 1}, {math.MinInt64, -2},
	} {
		if new(Duplicates).AddPair(pair[0], pair[1]) {
			t.Errorf("the product of %d is accepted", pair)
		}
	}
}
