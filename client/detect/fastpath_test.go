package detect

import (
	"testing"

	"weir/stream/value"
)

// FuzzAppend checks that the fast path produces the same values as Datum.
func FuzzAppend(f *testing.F) {
	for _, text := range []string{
		"2026-01-31 10:00:59", "2026-02-29", "-12.50", "0001", "-0", "18446744073709551616",
		".5", "5.", "a\x00",
		"99999999.995", "\xff", "1999-12-31T23:59:59",
	} {
		f.Add(text)
	}
	numeric := value.Of(value.Numeric)
	numeric.Precision, numeric.Scale = 10, 2
	types := []value.Type{
		value.Of(value.Text), value.Of(value.Int2), value.Of(value.Int8), value.Of(value.Numeric),
		numeric, value.Of(value.Timestamp), value.Of(value.Date), value.Of(value.Bool),
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, typ := range types {
			col, r := value.NewVec(typ, 2), NewParser(Options{})
			if !r.Append(col, text) {
				if col.Len() > 0 {
					t.Errorf("%q as %v is refused and appended", text, typ)
				}
				continue
			}
			if !r.Append(col, text) || value.Compare(col.Datum(0), col.Datum(1)) != 0 {
				t.Errorf("%q as %v is read in another way the second time", text, typ)
			}
			col.Check()
			want, err := value.Parse(text, typ)
			if err != nil || value.Format(col.Datum(0)) != value.Format(want) {
				t.Errorf("%q as %v: %s, not %s, %v", text, typ, value.Format(col.Datum(0)),
					value.Format(want), err)
			}
		}
	})
}
