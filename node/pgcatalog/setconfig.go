package pgcatalog

import (
	"strings"

	"weir/stream/value"
)

// This file implements set_config. Expressions have no side effects, so the function only returns
// an encoded description of the call. The session recognises it in the result, sets the variable,
// and sends the plain value to the client.

// setConfigMark precedes each field of an encoded call: is_local, the name, and the value unless it
// is NULL.
const setConfigMark = "\x01"

// SetConfigCall is a decoded call of set_config. Reset means that the variable returns to its
// default.
type SetConfigCall struct {
	Name, Value  string
	Local, Reset bool
}

// CallsSetConfig reports whether text may call set_config.
func CallsSetConfig(text string) bool {
	return strings.Contains(strings.ToLower(text), "set_config")
}

// DecodeSetConfig decodes a value if it is the result of set_config.
func DecodeSetConfig(d value.Datum) (s SetConfigCall, ok bool) {
	if d.Kind != value.Text || !strings.HasPrefix(d.S, setConfigMark) {
		return s, false
	}
	parts := strings.SplitN(d.S, setConfigMark, 4)
	if len(parts) < 3 {
		return s, false
	}
	s = SetConfigCall{Name: parts[2], Local: parts[1] == "true", Reset: len(parts) == 3}
	if !s.Reset {
		s.Value = parts[3]
	}
	return s, true
}
