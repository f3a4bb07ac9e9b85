package value_test

import (
	"testing"

	"weir/stream/value"
)

// FuzzSettings checks that the stored form of a session's settings reads back, and that a value
// which is parsed under them is valid and can be printed.
func FuzzSettings(f *testing.F) {
	for _, stored := range []string{
		"", "timezone=Europe/Berlin;datestyle=SQL, DMY;intervalstyle=sql_standard",
		"timezone=-3.5;datestyle=German;intervalstyle=iso_8601;bytea_output=escape",
		"timezone=CET-1CEST,M3.5.0,M10.5.0/3;datestyle=Postgres, YMD;extra_float_digits=-2",
	} {
		for _, text := range []string{
			"01/02/2026 02:30", "infinity", "-1 2:03:04", "12:00 EST", `{"2026-03-29 02:30"}`, "[1.50]",
		} {
			f.Add(stored, text)
		}
	}
	kinds := []value.Type{
		value.Of(value.Date), value.Of(value.Timestamp), value.Of(value.TimestampTZ), value.TimeTZ(),
		value.Of(value.Interval), value.Of(value.JSONB), value.ArrayOf(value.Of(value.TimestampTZ)),
		value.Of(value.Bytea), value.Of(value.Float8),
	}
	f.Fuzz(func(t *testing.T, stored, text string) {
		s, err := value.ReadSettings(stored)
		if err != nil {
			return
		}
		if again, err := value.ReadSettings(s.String()); err != nil || again.String() != s.String() {
			t.Fatalf("%q reads back as %q, %v", s, again, err)
		}
		for _, typ := range kinds {
			d, err := s.Parse(text, typ)
			if err != nil {
				continue
			}
			v := value.FromDatums(typ, d)
			v.Check()
			s.Format(d)
			back, err := value.Settings{}.Parse(value.Format(d), typ)
			if err != nil || !value.FromDatums(typ, back).Identical(0, v, 0) {
				t.Errorf("%s %q is %q, which reads back as %q, %v", typ, text, value.Format(d),
					value.Format(back), err)
			}
		}
	})
}
