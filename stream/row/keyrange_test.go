package row_test

import (
	"bytes"
	"encoding/hex"
	"strings"
	"testing"

	"weir/stream/row"
	"weir/stream/value"
)

// rangeKeys has values with their keys, as docs/spec/rows.md specifies them.
var rangeKeys = []struct {
	kind      value.Kind
	text, key string
}{
	{value.Int4Range, "empty", "10 20 01"},
	{value.Int4Range, "(,)", "10 20 02 f0"},
	{value.Int4Range, "[1,5)", "10 20 2080000001 00 2080000005 00"},
	{value.NumRange, "(0,1]", "10 20 2080 01 20a70b00 01"},
	{value.DateMultirange, "{}", "10 20 01"},
	{value.Int4Multirange, "{(,1),[2,)}", "10 20 02 2080000001 00 2080000002 00 f0 01"},
}

func TestRangeKeys(t *testing.T) {
	for _, c := range rangeKeys {
		key := row.AppendKeyDatums(nil, []value.Datum{{Kind: c.kind, S: c.text}})
		if got := hex.EncodeToString(key); got != strings.ReplaceAll(c.key, " ", "") {
			t.Errorf("%s %s: %s, not %s", c.kind, c.text, got, c.key)
		}
	}
}

// TestRangesMustBeCanonical: a producer cannot store a second spelling of a value.
func TestRangesMustBeCanonical(t *testing.T) {
	for _, text := range []string{"{[1,2]}", "{[1,2),[2,3)}", "{[3,4),[1,2)}", "{empty}", "{ }", "x"} {
		b := row.AppendRowDatums(nil, []value.Datum{value.NewText(text)})
		if _, err := row.DecodeRow([]value.Type{value.Of(value.Int4Multirange)}, b); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}

// FuzzRangeKey checks that a key is refused, or is the one that its value encodes to.
func FuzzRangeKey(f *testing.F) {
	for _, c := range rangeKeys {
		f.Add(uint8(c.kind), row.AppendKeyDatums(nil, []value.Datum{{Kind: c.kind, S: c.text}}))
	}
	f.Fuzz(func(t *testing.T, kind uint8, key []byte) {
		if !value.Kind(kind).Ranged() {
			return
		}
		ds, err := row.DecodeKey([]value.Type{value.Of(value.Kind(kind))}, key)
		if err == nil && !bytes.Equal(row.AppendKeyDatums(nil, ds), key) {
			t.Fatalf("%x decodes to %v", key, ds)
		}
	})
}
