package answers

import "weir/stream/value"

// ParseText parses a parameter value in text format.
func ParseText(t value.Type, text string) (value.Datum, error) {
	d, fault := value.Settings{}.Parse(text, t)
	if fault != nil {
		return value.Datum{}, fault
	}
	return d, nil
}
