package answers

import "weir/stream/value"

// ParseText reads a parameter that a client sent as text.
func ParseText(t value.Type, text string) (value.Datum, error) {
	d, fault := value.Settings{}.Parse(text, t)
	if fault != nil {
		return value.Datum{}, fault
	}
	return d, nil
}
