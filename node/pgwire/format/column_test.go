package format

import (
	"slices"
	"testing"

	"weir/stream/value"
)

// TestVectorsLookLikePostgreSQLs checks that vectors are separated by spaces and have the lower
// bound 0, and that an oid has 4 bytes.
func TestVectorsLookLikePostgreSQLs(t *testing.T) {
	numbers := value.NewArray(value.Of(value.Int8), []value.Datum{
		value.NewInt8(5), value.NewInt8(1 << 31),
	})
	if got := string(appendAs(nil, OIDOidVector, numbers, Text)); got != "5 2147483648" {
		t.Error(got)
	}
	got := appendAs(nil, OIDOidVector, numbers, Binary)
	want := []byte{
		0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 26, 0, 0, 0, 2, 0, 0, 0, 0,
		0, 0, 0, 4, 0, 0, 0, 5, 0, 0, 0, 4, 0x80, 0, 0, 0,
	}
	if !slices.Equal(got, want) {
		t.Errorf("% x", got)
	}
	want[19] = 1 // the lower bound of an ordinary array
	back, err := Parse(value.ArrayOf(value.Of(value.Int8)), want, "oid[]")
	if err != nil || value.Format(back) != "{5,2147483648}" {
		t.Error(back, err)
	}
}
