package format

import (
	"bytes"
	"testing"

	"weir/stream/value"
)

// FuzzParseArray: no bytes break the reader of binary arrays, and what it takes it writes again
// in a form that means the same.
func FuzzParseArray(f *testing.F) {
	for _, d := range []value.Datum{
		value.NewInt4(4), value.NewBool(true), value.NewText("grün"), value.NewBytea([]byte{0, 255}),
		value.NewDate(20000), value.NewTimestampTZ(1), value.NewFloat(value.Float8, -0.1),
	} {
		of := value.Of(d.Kind)
		f.Add(byte(d.Kind), AppendBinary(nil, value.NewArray(of, nil)))
		f.Add(byte(d.Kind), AppendBinary(nil, value.NewArray(of, []value.Datum{d, {}, d})))
	}
	f.Fuzz(func(t *testing.T, k byte, b []byte) {
		elem := value.Kind(k)
		if !elem.Valid() || elem >= value.Array {
			return
		}
		typ := value.ArrayOf(value.Of(elem))
		d, err := Parse(typ, b, "array")
		if err != nil {
			return
		}
		again, err := Parse(typ, AppendBinary(nil, d), "array")
		if err != nil || again != d {
			t.Fatalf("%x: %v, then %v, %v", b, value.Format(d), again, err)
		}
	})
}

// TestArrayLength: MaxStoredArrayLen elements are read, one more is 54000.
func TestArrayLength(t *testing.T) {
	elems := make([]value.Datum, value.MaxStoredArrayLen)
	b := AppendBinary(nil, value.NewArray(value.Of(value.Bool), elems))
	if _, err := Parse(value.ArrayOf(value.Of(value.Bool)), b, "array"); err != nil {
		t.Error(err)
	}
	b = append(bytes.Clone(b), 0xff, 0xff, 0xff, 0xff)
	b[13], b[15] = 0x04, 0x01
	_, err := Parse(value.ArrayOf(value.Of(value.Bool)), b, "array")
	if err == nil || err.Error() != value.ArrayTooLong(value.MaxStoredArrayLen).Error() {
		t.Error(err)
	}
}
