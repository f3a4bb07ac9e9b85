package pgcatalog

import (
	"strings"

	"weir/stream/value"
)

// FORMER PACKAGE setting tells a session which variables a query sets by set_config.

// mark stands before each part of what set_config gives: whether it is local, the name, and
// the value unless it is NULL. The session sets the variable and shows the value.
const mark = "\x01"

// Call is a call of set_config. Reset: the variable gets its default.
type Call struct {
	Name, Value  string
	Local, Reset bool
}

// Sets reports whether a text calls set_config.
func Sets(text string) bool { return strings.Contains(strings.ToLower(text), "set_config") }

// SetConfigOf reads a value that may be the result of set_config.
func SetConfigOf(d value.Datum) (s Call, ok bool) {
	if d.Kind != value.Text || !strings.HasPrefix(d.S, mark) {
		return s, false
	}
	parts := strings.SplitN(d.S, mark, 4)
	if len(parts) < 3 {
		return s, false
	}
	s = Call{Name: parts[2], Local: parts[1] == "true", Reset: len(parts) == 3}
	if !s.Reset {
		s.Value = parts[3]
	}
	return s, true
}
