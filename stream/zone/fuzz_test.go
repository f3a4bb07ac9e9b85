package zone_test

import (
	"testing"

	"weir/stream/zone"
)

// FuzzParse checks that the name which a plan stores denotes the same zone again.
func FuzzParse(f *testing.F) {
	for _, text := range []string{
		"europe/berlin", "GMT-08:00", "CET-1CEST,M3.5.0,M10.5.0/3", "<+03>-3<+04>-4:30:15",
	} {
		f.Add(text, int32(1_700_000))
	}
	f.Fuzz(func(t *testing.T, text string, thousands int32) {
		name, z := zone.Parse(text)
		if z == nil {
			return
		}
		at := 1000 * int64(thousands)
		same, again := zone.Parse(name)
		if same != name || again == nil || again.At(at) != z.At(at) ||
			again.Label(at) != z.Label(at) || again.Local(at) != z.Local(at) {
			t.Errorf("%q is stored as %q, which is another zone", text, name)
		}
	})
}
