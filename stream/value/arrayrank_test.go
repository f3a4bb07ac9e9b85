package value_test

import (
	"cmp"
	"testing"

	"weir/stream/value"
)

func TestArraysWithEqualElementsAreOrderedByLowerBound(t *testing.T) {
	var ascending []value.Datum
	for _, text := range []string{
		"{}", "[-2147483648:-2147483648]={1}", "[-2147483647:-2147483647]={1}", "[-1:-1]={1}",
		"[0:0]={1}", "{1}", "[2:2]={1}", "[0:0][1:1]={{1}}", "{{1}}", "[0:1]={1,0}", "{1,0}", "{2}",
	} {
		d, err := value.ParseWide(text, value.ArrayOf(value.Of(value.Int4)))
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		ascending = append(ascending, d)
	}
	record := func(d value.Datum) value.Datum {
		return value.NewRecord([]value.Datum{value.NullDatum, d})
	}
	for i, a := range ascending {
		if got := value.UnrankBounds(value.RankBounds(record(a))); got != record(a) {
			t.Errorf("%s comes back as %s", value.Format(a), value.Format(got))
		}
		first, last := value.KeyNeighbours(a)
		for j, b := range ascending {
			want := cmp.Compare(i, j)
			if value.CompareExact(a, b) != want || value.CompareExact(record(a), record(b)) != want {
				t.Errorf("%s and %s are misordered", value.Format(a), value.Format(b))
			}
			near := value.Compare(first, b) <= 0 && value.Compare(b, last) <= 0
			if !near && value.Compare(a, b) != want {
				t.Errorf("%s is not a neighbour of %s", value.Format(b), value.Format(a))
			}
		}
	}
}
