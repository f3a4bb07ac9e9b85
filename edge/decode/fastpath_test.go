package decode

import (
	"encoding/json"
	"testing"

	"weir/client/detect"
	"weir/stream/value"
)

// FuzzParseFast checks that the fast path agrees with the general parser.
func FuzzParseFast(f *testing.F) {
	for _, in := range []string{
		"0", "-0", "-12", "007", "1.50", "-0.5", ".5", "5.", "99999999.99", "32768", "1e3", "1,5",
		"2026-03-04 05:06:07", "2026-03-04T05:06:07.123Z", "2026-02-29 05:06:07+02:30",
		"2024-02-29 23:59:59.999999-14", "0001-01-01 00:00:00Z", "2026-03-04 05:06:07.1234567+00",
		"-999999999999999999", "2026-03-04 05:06:07.Z",
	} {
		f.Add(in)
	}
	numeric := value.Of(value.Numeric)
	numeric.Precision, numeric.Scale = 10, 2
	types := []value.Type{
		value.Of(value.Int2), value.Of(value.Int8), value.Of(value.Numeric), numeric,
		value.Of(value.Timestamp), value.Of(value.TimestampTZ),
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, typ := range types {
			got, ok := parseFast(text, typ)
			if !ok {
				continue
			}
			want, reason := detect.NewParser(detect.Options{}).Datum(text, typ)
			if reason != "" || got != want {
				t.Errorf("%q as %v: %s, not %s %s", text, typ, value.Format(got), value.Format(want),
					reason)
			}
		}
	})
}

// FuzzScan checks that scan and encoding/json agree on which texts are valid JSON.
func FuzzScan(f *testing.F) {
	for _, in := range []string{
		`{"a" : [1, -0.5e+3,true,null,{}], "b":"\u00fc\n" }`, `[]`, `[1,]`, `01`, `"\x"`, `-`, `1.`,
		`{"a"}`,
		`"\u12"`, "\"\n\"", `nul`, `[`, `1e`, `{"a":1,}`, ` 1 `,
	} {
		f.Add(in)
	}
	f.Fuzz(func(t *testing.T, text string) {
		at := skipSpace(text, 0)
		end := scan(text, at, 0)
		if got := end >= 0 && skipSpace(text, end) == len(text); got != json.Valid([]byte(text)) {
			t.Errorf("%q: scan says %v", text, got)
		}
	})
}
