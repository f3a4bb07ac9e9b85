package format

import (
	"bytes"
	"maps"
	"slices"
	"testing"
	"unicode/utf8"

	"weir/internal/fuzztest"
	"weir/stream/texttype"
	"weir/stream/value"
)

// FuzzBinaryParameter checks that a parameter in binary format is refused, or is a valid value that
// its own binary form reads back to.
func FuzzBinaryParameter(f *testing.F) {
	var all []value.Type
	for _, k := range value.ScalarKinds() {
		all = append(all, value.Of(k))
	}
	for s := texttype.Type(1); s.Valid(); s++ {
		all = append(all, value.Spelled(s))
	}
	encode := func(typ value.Type, d value.Datum) []byte {
		if s := typ.Spelling(); s > 0 {
			return appendTextBacked(nil, s, d.S)
		}
		return AppendBinary(nil, d)
	}
	for i, typ := range all {
		for _, text := range []string{
			"1", "2026-03-04 05:06:07+02", "a0eebc999c0b4ef8bb6d6bb9bd380a11", "10.0.0.0/8", "::1",
			"08:00:2b:01:02:03", "(1,2)", "((1,2),(3,4))", "{1,2,3}", "<(1,2),3>",
			"empty", "(1,5]", "{(,1),[3,4)}", "[2026-03-04,infinity]", "{[2026-03-04,)}",
		} {
			if d, err := value.Parse(text, typ); err == nil {
				f.Add(uint8(i), encode(typ, d))
			}
		}
	}
	f.Fuzz(func(t *testing.T, which uint8, b []byte) {
		typ := all[int(which)%len(all)]
		fuzztest.Bounded(t, len(b), func() {
			d, err := Parse(typ, b, "parameter")
			if err != nil {
				return
			}
			v := value.FromDatums(typ, d)
			v.Check()
			again, err := Parse(typ, encode(typ, d), "parameter")
			if err != nil || !value.FromDatums(typ, again).Identical(0, v, 0) {
				t.Errorf("%s %q reads back as %q, %v", typ, value.Format(d), value.Format(again), err)
			}
		})
	})
}

// FuzzCharset checks that a client's text becomes valid UTF-8, wherever a message boundary cuts it.
func FuzzCharset(f *testing.F) {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(charsets)), func(name string) bool {
		return charsets[name] == nil
	})
	for i, name := range names {
		var text []byte
		for _, r := range "aéж日本한" {
			if longer, err := charsets[name].Encode(text, []byte(string(r))); err == nil {
				text = longer
			}
		}
		f.Add(uint8(i), text, uint8(2))
	}
	f.Fuzz(func(t *testing.T, which uint8, text []byte, cut uint8) {
		c, at := charsets[names[int(which)%len(names)]], min(int(cut), len(text))
		whole, _, refused := c.Decode(text, true)
		head, rest, err := c.Decode(text[:at], false)
		var tail []byte
		if err == nil {
			tail, _, err = c.Decode(slices.Concat(rest, text[at:]), true)
		}
		if (err == nil) != (refused == nil) || !utf8.Valid(whole) ||
			!bytes.Equal(append(head, tail...), whole) {
			t.Errorf("%s: %q, %v; in two parts %q %q, %v", c.Name(), whole, refused, head, tail, err)
		}
	})
}

// FuzzRecode converts the texts inside a binary parameter, which has not been validated yet.
func FuzzRecode(f *testing.F) {
	texts := value.ArrayOf(value.Of(value.Text))
	record, _ := value.RecordOf([]value.Field{
		{Name: "a", Type: texts}, {Name: "b", Type: value.Of(value.Int4)},
	})
	types := []value.Type{texts, record, value.ArrayOf(record)}
	c := charsets["LATIN1"]
	list := value.NewArray(value.Of(value.Text), []value.Datum{value.NewText("é"), {}})
	row := value.NewRecord([]value.Datum{list, value.NewInt4(1)})
	for i, d := range []value.Datum{list, row, value.NewArray(record, []value.Datum{row, {}})} {
		b, err := c.EncodeColumn(nil, Column{Type: types[i]}, AppendBinary(nil, d), Binary)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(uint8(i), b)
	}
	f.Fuzz(func(t *testing.T, which uint8, b []byte) {
		typ := types[int(which)%len(types)]
		fuzztest.Bounded(t, len(b), func() {
			decoded, err := c.decodeBinary(typ, b)
			if err != nil {
				return
			}
			if _, err := Parse(typ, decoded, "parameter"); err != nil {
				return
			}
			if back, err := c.EncodeColumn(nil, Column{Type: typ}, decoded, Binary); !bytes.Equal(back, b) {
				t.Errorf("%x becomes %x, and then %x: %v", b, decoded, back, err)
			}
		})
	})
}
