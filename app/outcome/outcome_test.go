package outcome

import (
	"bytes"
	"reflect"
	"testing"
)

var sample = &Outcome{
	Tx: [32]byte{1}, SQLState: Success, Columns: []Column{{"n", "integer"}, {"s", "text"}},
	Rows: [][]*string{{new("1"), nil}, {nil, new("")}},
}

func TestRoundTrip(t *testing.T) {
	for _, want := range []*Outcome{sample, {SQLState: "P0001"}} {
		if got, err := Decode(want.Encode()); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%+v decodes as %+v, %v", want, got, err)
		}
	}
	b := sample.Encode()
	if _, err := Decode(b[:len(b)-TextOverhead]); err == nil {
		t.Error("an incomplete row decodes")
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(sample.Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if o, err := Decode(b); err == nil && !bytes.Equal(o.Encode(), b) {
			t.Errorf("%x is not canonical", b)
		}
	})
}
