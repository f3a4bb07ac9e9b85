package pgcatalog

import (
	"testing"

	"weir/stream/value"
)

// TestDecodeSetConfig checks that results of set_config are decoded, and other texts are not.
func TestDecodeSetConfig(t *testing.T) {
	for text, want := range map[string]SetConfigCall{
		"\x01true\x01TimeZone\x01UTC": {Name: "TimeZone", Value: "UTC", Local: true},
		"\x01false\x01a.b\x01x\x01y":  {Name: "a.b", Value: "x\x01y"},
		"\x01false\x01jit":            {Name: "jit", Reset: true},
	} {
		if got, ok := DecodeSetConfig(value.NewText(text)); !ok || got != want {
			t.Errorf("%q: %+v", text, got)
		}
	}
	for _, text := range []string{"", "UTC", "\x01", "\x01true"} {
		if got, ok := DecodeSetConfig(value.NewText(text)); ok {
			t.Errorf("%q: %+v", text, got)
		}
	}
}
