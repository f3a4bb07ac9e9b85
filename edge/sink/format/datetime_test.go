package format

import (
	"testing"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
	"weir/stream/value"
	"weir/stream/value/valuetest"
)

// TestParseTimestamp checks that the fast path either agrees with value.Parse or declines.
func TestParseTimestamp(t *testing.T) {
	read := 0
	rapid.Check(t, func(t *rapid.T) {
		kind := rapid.SampledFrom([]value.Kind{value.Timestamp, value.TimestampTZ}).Draw(t, "kind")
		d := valuetest.Datum(t, value.Of(kind), "value")
		if d.IsNull() {
			return
		}
		if got, ok := parseTimestamp(value.Format(d)); ok {
			if read++; got != d.I {
				t.Errorf("%s is %d, want %d", value.Format(d), got, d.I)
			}
		}
	})
	if read == 0 {
		t.Error("none was read")
	}
}
