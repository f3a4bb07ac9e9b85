package wasm

import (
	"testing"

	"weir/stream/value"
)

// FuzzResult checks that whatever a module returns is refused or is a valid value of its type.
func FuzzResult(f *testing.F) {
	text := value.Of(value.Text)
	seeds := []struct {
		typ  value.Type
		text string
	}{
		{value.Of(value.Numeric), "-1.50"},
		{value.Type{Kind: value.Numeric, Precision: 5, Scale: 1}, "1.5"},
		{value.Of(value.Interval), "1 day"},
		{text, "é"},
		{value.Of(value.JSONB), `{"a": [1]}`},
		{value.Of(value.Bytea), `\x00`},
		{value.Of(value.UUID), "a0eebc999c0b4ef8bb6d6bb9bd380a11"},
		{value.ArrayOf(text), "{a,NULL}"},
		{value.ArrayOf(value.Of(value.Date)), "{2026-01-02,NULL}"},
	}
	for i, s := range seeds {
		d, err := value.Parse(s.text, s.typ)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(uint8(i), appendValue(nil, d))
	}
	f.Fuzz(func(t *testing.T, which uint8, b []byte) {
		typ := seeds[int(which)%len(seeds)].typ
		d, err := decodeValue(typ, b)
		if err != nil {
			return
		}
		value.FromDatums(typ, d).Check()
		if again, err := decodeValue(typ, appendValue(nil, d)); err != nil || again != d {
			t.Errorf("%s %q becomes %q, %v", typ, value.Format(d), value.Format(again), err)
		}
	})
}
