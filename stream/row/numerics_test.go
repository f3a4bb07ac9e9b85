package row_test

import (
	"bytes"
	"cmp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/value/valuetest"
)

func TestWideNumericVectors(t *testing.T) {
	var out []vector
	for _, c := range []struct {
		t     value.Type
		texts string
	}{
		{value.Of(value.Numeric), "-Infinity -1e38 -1e-39 0e-39 1e-39 1.5 1e38 Infinity NaN " +
			"1.00000000000000000000000000000000000000 1.00000000000000000000000000000000000001 1e130"},
		{value.NumericType(10, 2), "1.5 NaN"},
		{value.NumericType(78, 0), "7 " + strings.Repeat("9", 78)},
		{value.NumericType(65, 30), "1.5 123456789.5"},
		{value.NumericType(5, -2), "1200"},
		{value.ArrayOf(value.Of(value.Numeric)), "{1,NULL,NaN,1e38}"},
		{value.Of(value.JSONB), "[1.00000000000000000000000000000000000000,1e400]"},
	} {
		types, all := []value.Type{c.t}, [][]value.Datum{{value.NullDatum}}
		col := value.FromDatums(c.t, value.NullDatum)
		for _, text := range strings.Fields(c.texts) {
			d, err := value.ParseLossless(text, c.t)
			if err != nil {
				t.Fatal(err)
			}
			one := [][]value.Datum{{d}}
			out = append(out, newVector("row", types, one, row.AppendRowDatums(nil, one[0])),
				newVector("key", types, one, row.AppendKeyDatums(nil, one[0])))
			all = append(all, one[0])
			col.AppendDatum(d)
		}
		out = append(out,
			newVector("payload", types, all, row.EncodePayload([]*value.Vec{col}, len(all))),
			newVector("type, without the kind of its elements", types, nil, c.t.AppendHead(nil)))
	}
	golden(t, "numerics.json", out)
}

// TestWideNumericsRoundTrip also checks that keys sort wide values among narrow ones.
func TestWideNumericsRoundTrip(t *testing.T) {
	types := []value.Type{value.Of(value.Numeric)}
	rapid.Check(t, func(t *rapid.T) {
		a := value.NewDecimal(valuetest.WideDecimal(t))
		b := value.NewDecimal(valuetest.WideDecimal(t))
		key := row.AppendKeyDatums(nil, []value.Datum{a})
		other := row.AppendKeyDatums(nil, []value.Datum{b})
		if cmp.Compare(bytes.Compare(key, other), 0) != value.Compare(a, b) {
			t.Fatalf("keys %x and %x", key, other)
		}
		if back, err := row.DecodeKey(types, key); err != nil || back[0].D != a.D.Trim() {
			t.Fatalf("key: %v, %v", back, err)
		}
		cols := []*value.Vec{value.FromDatums(types[0], a, value.NullDatum, b)}
		encoded := row.NewEncoder(cols).Append(make([]byte, 0, 64), 0)
		one, _ := row.Bounds(cols, 3)
		if back, err := row.DecodeRow(types, encoded); err != nil || back[0] != a ||
			len(encoded) > min(one, row.Longest(cols)) || len(encoded) != row.Size(cols, 0) {
			t.Fatalf("row: %v, %v", back, err)
		}
		back, _, err := row.DecodePayload(types, row.Format2.Payload(cols, 3), 3)
		if err != nil || back[0].Datum(0) != a || !back[0].IsNull(1) || back[0].Datum(2) != b {
			t.Fatalf("payload: %v", err)
		}
	})
}

func TestMalformedWideNumerics(t *testing.T) {
	num, zeros := value.Of(value.Numeric), strings.Repeat("0", 40)
	for _, c := range []struct {
		t    value.Type
		text string
	}{
		{num, ""},
		{num, "nan"},
		{num, "-NaN"},
		{num, "1.5"},
		{num, "1e40"},
		{num, "01" + zeros},
		{num, "+1" + zeros},
		{num, "1" + zeros + "."},
		{num, "." + zeros},
		{num, "-0." + zeros},
		{num, strings.Repeat("1", value.MaxNumericDigits+1)},
		{value.NumericType(10, 2), "Infinity"},
		{value.NumericType(40, 0), "1" + zeros},
		{value.NumericType(60, 1), "1" + zeros},
		{value.NumericType(60, -2), "1" + zeros + "1"},
	} {
		text := row.AppendRowDatums(nil, []value.Datum{value.NewText(c.text)})
		b := append([]byte{0, value.WideScale}, text[1:]...)
		if ds, err := row.DecodeRow([]value.Type{c.t}, b); err == nil {
			t.Errorf("%.50q as %v is %v", c.text, c.t, ds)
		}
	}
	narrowInWideForm := []byte{1, 1, 1, 3, 0, 2, 0, 2}
	if _, _, err := row.DecodePayload([]value.Type{num}, narrowInWideForm, 1); err == nil {
		t.Error("a payload without wide values may have their form")
	}
	wrongScale := row.EncodePayload([]*value.Vec{value.NewVecLen(num, 1)}, 1)
	scaled := []value.Type{value.NumericType(65, 30)}
	if _, _, err := row.DecodePayload(scaled, wrongScale, 1); err == nil {
		t.Error("a narrow value need not have the scale of its wide modifier")
	}
}

func FuzzWideNumeric(f *testing.F) {
	for _, text := range []string{"NaN", "-1e50", "1e-50"} {
		d, _ := value.ParseNumeric(text)
		f.Add(row.AppendRowDatums(nil, []value.Datum{value.NewDecimal(d)}))
		f.Add(row.AppendKeyDatums(nil, []value.Datum{value.NewDecimal(d)}))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, typ := range []value.Type{value.Of(value.Numeric), value.NumericType(120, 50)} {
			types := []value.Type{typ}
			if ds, err := row.DecodeRow(types, b); err == nil &&
				!bytes.Equal(row.AppendRowDatums(nil, ds), b) {
				t.Errorf("the row of %v is not canonical", ds)
			}
			if ds, err := row.DecodeKey(types, b); err == nil &&
				!bytes.Equal(row.AppendKeyDatums(nil, ds), b) {
				t.Errorf("the key of %v is not canonical", ds)
			}
		}
	})
}
