package postgres

import (
	"testing"

	"weir/client"
	"weir/internal/fuzztest"
	"weir/stream/value"
)

// FuzzValue checks that a replicated value is refused, or is stored so that parsing its text again
// changes nothing. The messages of pgoutput themselves are decoded by pglogrepl.
func FuzzValue(f *testing.F) {
	var all []value.Type
	for i, c := range [][2]string{
		{"numeric", "1.50"},
		{"numeric(5,1)", "1.25"},
		{"real", "1e+10"},
		{"bigint", "-1"},
		{"numeric[]", "{1.5,NULL}"},
		{"real[]", "{{1},{2}}"},
		{"date", "infinity"},
		{"timestamp(0) with time zone", "2026-03-04 05:06:07.5+02"},
		{"interval", "1 day"},
		{"character(3)", "a  "},
		{"text", "é"},
		{"jsonb", `{"a": 1.50}`},
	} {
		typ, err := client.ParseType(c[0])
		if err != nil {
			f.Fatal(err)
		}
		all = append(all, typ)
		f.Add(uint8(i), uint8(i), []byte(c[1]))
		f.Add(uint8(i), uint8(i+1), []byte(c[1]))
	}
	f.Fuzz(func(t *testing.T, from, to uint8, text []byte) {
		typ := all[int(to)%len(all)]
		target := &table{schema: &client.Schema{Types: []value.Type{typ}}}
		fuzztest.Bounded(t, len(text), func() {
			d, err := target.parse(&column{source: all[int(from)%len(all)]}, append([]byte{}, text...))
			if err != nil {
				return
			}
			v := value.FromDatums(typ, d)
			v.Check()
			again, err := target.parse(&column{source: typ}, append([]byte{}, value.Format(d)...))
			if err != nil || !value.FromDatums(typ, again).Identical(0, v, 0) {
				t.Errorf("%s %q becomes %q, %v", typ, value.Format(d), value.Format(again), err)
			}
		})
	})
}
