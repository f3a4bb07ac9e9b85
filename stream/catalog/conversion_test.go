package catalog

import (
	"errors"
	"slices"
	"testing"

	"weir/stream/value"
)

func TestMaxConversions(t *testing.T) {
	text := value.Of(value.Text)
	r := &Relation{Kind: Stream, Version: 2, Columns: []Column{{Name: "a", Type: text}}}
	one := Conversion{Version: 2, From: text, Label: "x", NewLabel: "y"}
	if err := r.Convert(slices.Repeat([]Conversion{one}, MaxConversions)...); err != nil {
		t.Fatal(err)
	}
	decoded, err := DecodeDefinition(AppendDefinition(nil, r))
	if err != nil || !slices.Equal(decoded.Conversions(), r.Conversions()) ||
		len(r.Conversions()) != MaxConversions {
		t.Fatalf("the conversions do not decode: %v", err)
	}
	if e, ok := errors.AsType[*Error](r.Convert(one)); !ok || e.SQLState != "54000" {
		t.Errorf("one more conversion: %v", e)
	}
}
