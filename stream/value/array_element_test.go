package value

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestSingleElementsAgreeWithAllElements(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, next := range []func() Datum{
		func() Datum { return NewInt8(r.Int64() >> r.IntN(64)) },
		func() Datum { return NewFloat(Float8, r.Float64()) },
		func() Datum { return NewText(strings.Repeat("é", r.IntN(90))) },
	} {
		for round := range 60 {
			kind, elems := Of(next().Kind), make([]Datum, round)
			for i := range elems {
				if round%2 == 0 || r.IntN(4) > 0 {
					elems[i] = next()
				}
			}
			array := NewArray(kind, elems)
			cursor := NewArrayCursor(array)
			for range elems {
				if i := r.IntN(len(elems)); cursor.At(i) != elems[i] {
					t.Fatalf("element %d of %s", i, Format(array))
				}
			}
			i, e := r.IntN(len(elems)+1), next()
			got, ok := ArrayWith(array, int64(i), e)
			if ok == slices.Contains(elems, NullDatum) ||
				ok && got != NewArray(kind, slices.Replace(elems, i, min(i+1, len(elems)), e)) {
				t.Fatalf("setting element %d of %s: %v", i, Format(array), ok)
			}
		}
	}
}
