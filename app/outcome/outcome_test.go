package outcome

import (
	"bytes"
	"encoding/hex"
	"reflect"
	"strings"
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

// The bytes are hashed into headers, and are those of docs/spec/calls.md.
func TestEncodingIsAsSpecified(t *testing.T) {
	want := "01" + strings.Repeat("00", 31) + "3030303030" + "0002" +
		"000000016e" + "00000007696e7465676572" + "0000000173" + "0000000474657874" +
		"0000000131" + "ffffffff" + "ffffffff" + "00000000"
	if got := hex.EncodeToString(sample.Encode()); got != want {
		t.Errorf("got %s, want %s", got, want)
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
