package value_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/value"
	"weir/stream/value/valuetest"
)

func TestElements(t *testing.T) {
	doc := value.Datum{Kind: value.JSONB, S: `{"a": [1, 2], "b": 3}`}
	nulls := value.NewArray(value.Of(value.Int4), make([]value.Datum, 800))
	for _, c := range []struct {
		d    value.Datum
		want int64
	}{
		{value.NewText(strings.Repeat(",", 100)), 0},
		{value.NullDatum, 0},
		{doc, 4*value.JSONElements + 1},
		{nulls, 800 + 6},
		{value.NewArray(value.Of(value.JSONB), []value.Datum{doc}), 1 + 4*value.JSONElements + 1},
		{value.NewRecord([]value.Datum{value.NewInt4(1), nulls}), 2 + 6 + 806},
	} {
		if got := value.Elements(c.d); got != c.want {
			t.Errorf("%s %.30q has %d elements, want %d", c.d.Kind, c.d.S, got, c.want)
		}
	}
}

func TestElementsOfAColumn(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		types := []value.Type{valuetest.Type(t, "type")}
		row := valuetest.Row(t, types, "row")
		column := valuetest.Columns(types, [][]value.Datum{row})[0]
		if got, want := column.Elements(1), value.Elements(row...); got != want {
			t.Fatalf("%d in a column, %d as a value", got, want)
		}
	})
}
