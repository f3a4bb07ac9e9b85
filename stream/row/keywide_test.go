package row

import (
	"bytes"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/value"
)

// TestNumbersOfJSONHaveOrderedKeys checks that the keys of jsonb numbers preserve their order and
// round-trip, whether or not the numbers fit in a numeric.
func TestNumbersOfJSONHaveOrderedKeys(t *testing.T) {
	number := rapid.StringMatching(`-?(0|[1-9][0-9]{0,40})(\.[0-9]{1,40})?(e-?[0-9]{1,2})?`)
	types := []value.Type{value.Of(value.JSONB)}
	rapid.Check(t, func(t *rapid.T) {
		var keys [2][]byte
		var texts [2]string
		for i := range keys {
			d, err := value.ParseWide(number.Draw(t, "number"), types[0])
			if err != nil {
				t.Fatal(err)
			}
			keys[i], texts[i] = AppendKeyDatums(nil, []value.Datum{d}), d.S
			back, fault := DecodeKey(types, keys[i])
			if fault != nil || back[0].S != d.S {
				t.Fatalf("%s comes back as %v, %v", d.S, back, fault)
			}
		}
		want := value.CompareJSON(texts[0], texts[1])
		if got := bytes.Compare(keys[0], keys[1]); got != want {
			t.Errorf("%s and %s: %d, not %d", texts[0], texts[1], got, want)
		}
	})
}
