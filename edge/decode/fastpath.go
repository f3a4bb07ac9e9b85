package decode

import (
	"weir/client/detect"
	"weir/stream/value"
)

// parseFast is a fast path for the most common forms of numbers and timestamps. If it accepts a
// text, the result equals that of the general parser in package detect. Otherwise ok is false, and
// the caller must use the general parser.
func parseFast(text string, t value.Type) (d value.Datum, ok bool) {
	switch t.Kind {
	case value.Int2, value.Int4, value.Int8:
		n, scale, ok := parseDigits(text)
		if least, most := t.Kind.IntRange(); !ok || scale >= 0 || n < least || n > most {
			return d, false
		}
		return value.NewInt(t.Kind, n), true
	case value.Numeric:
		return parseNumericFast(text, t)
	case value.Timestamp, value.TimestampTZ:
		if !t.Declared() { // a lower precision rounds
			return parseTimeFast(text, t.Kind)
		}
	}
	return d, false
}

// parseDigits parses a signed decimal number of up to 18 characters. scale is the number of digits
// after the decimal point, or -1 if there is no point.
func parseDigits(text string) (n int64, scale int, ok bool) {
	negative := len(text) > 0 && text[0] == '-'
	if negative {
		text = text[1:]
	}
	if text == "" || len(text) > 18 || text[0] == '.' {
		return 0, 0, false
	}
	scale = -1
	for i := range len(text) {
		switch c := text[i]; {
		case c >= '0' && c <= '9':
			n = 10*n + int64(c-'0')
		case c == '.' && scale < 0 && i < len(text)-1:
			scale = len(text) - 1 - i
		default:
			return 0, 0, false
		}
	}
	if negative {
		n = -n
	}
	return n, scale, true
}

func parseNumericFast(text string, t value.Type) (d value.Datum, ok bool) {
	n, scale, ok := parseDigits(text)
	scale = max(scale, 0)
	if !ok || t.HasWideModifier() || t.Precision > 0 && (scale > int(t.Scale) || t.Precision > 18) {
		return d, false
	}
	if t.Precision > 0 {
		most := int64(1)
		for range t.Precision {
			most *= 10
		}
		for ; scale < int(t.Scale); scale++ {
			if n >= most || n <= -most {
				return d, false
			}
			n *= 10
		}
		if n >= most || n <= -most {
			return d, false
		}
	}
	return value.NewDecimal(value.Decimal{
		Coef: value.Int128FromInt64(n), Scale: uint8(scale),
	}), true
}

// parseTimeFast parses the form 2026-01-31 10:00:00.123. For timestamptz, Z or a UTC offset must
// follow.
func parseTimeFast(text string, k value.Kind) (d value.Datum, ok bool) {
	const secondsEnd = len("2026-01-31 10:00:00")
	if len(text) < secondsEnd {
		return d, false
	}
	at, ok := detect.PlainTime(text[:secondsEnd])
	if !ok {
		return d, false
	}
	micros, rest := cutFraction(text[secondsEnd:])
	offset, ok := zoneOffset(rest)
	if !ok || (rest == "") != (k == value.Timestamp) {
		return d, false
	}
	return value.NewInt(k, at-offset*value.MicrosPerSecond+micros), true
}

// cutFraction parses up to 6 digits of fractional seconds at the start of text.
func cutFraction(text string) (micros int64, rest string) {
	if len(text) < 2 || text[0] != '.' {
		return 0, text
	}
	i := 1
	for ; i < len(text) && i < 7 && text[i] >= '0' && text[i] <= '9'; i++ {
		micros = 10*micros + int64(text[i]-'0')
	}
	if i == 1 {
		return 0, text
	}
	for n := i; n < 7; n++ {
		micros *= 10
	}
	return micros, text[i:]
}

// zoneOffset converts Z, +02 or +02:00 to seconds. An empty text yields 0.
func zoneOffset(text string) (seconds int64, ok bool) {
	if text == "" || text == "Z" {
		return 0, true
	}
	if len(text) != 3 && (len(text) != 6 || text[3] != ':') || text[0] != '+' && text[0] != '-' {
		return 0, false
	}
	two := func(s string) int64 {
		if s[0] < '0' || s[0] > '9' || s[1] < '0' || s[1] > '9' {
			return 99
		}
		return 10*int64(s[0]-'0') + int64(s[1]-'0')
	}
	hours, minutes := two(text[1:]), int64(0)
	if len(text) == 6 {
		minutes = two(text[4:])
	}
	if hours > 14 || minutes > 59 {
		return 0, false
	}
	if seconds = hours*3600 + minutes*60; text[0] == '-' {
		seconds = -seconds
	}
	return seconds, true
}
