package flink

import (
	"strconv"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// field is a part of a Java date pattern: a run of one letter, or literal text if letter is 0.
type field struct {
	letter byte
	count  int
	text   string
}

// The letters that can be formatted and parsed, and the longest run of each.
var (
	formatLetters = map[byte]int{
		'y': 9, 'M': 4, 'd': 2, 'D': 3, 'E': 4, 'a': 1, 'H': 2, 'h': 2, 'K': 2, 'k': 2, 'm': 2, 's': 2,
		'S': 9,
	}
	parseLetters = map[byte]int{'y': 4, 'M': 2, 'd': 2, 'H': 2, 'm': 2, 's': 2, 'S': 6}
)

var (
	monthNames = strings.Fields("January February March April May June July August September " +
		"October November December")
	dayNames = strings.Fields("Thursday Friday Saturday Sunday Monday Tuesday Wednesday")
)

// CheckFormat returns the error that date_format raises for a pattern, if any.
func CheckFormat(pattern string) *value.Error {
	_, err := splitPattern(pattern, false)
	return err
}

// CheckParse returns the error that parse_timestamp raises for a pattern, if any.
func CheckParse(pattern string) *value.Error {
	_, err := splitPattern(pattern, true)
	return err
}

// splitPattern splits a pattern for formatting or for parsing into its fields.
func splitPattern(pattern string, parsing bool) (fields []field, _ *value.Error) {
	letters, supported := formatLetters, "y, M, d, D, E, a, H, h, K, k, m, s and S"
	if parsing {
		letters, supported = parseLetters, "yyyy, MM, dd, HH, mm, ss and SSS"
	}
	for quoted := false; pattern != "" || quoted; {
		if pattern == "" {
			return nil, value.Errorf(value.StateBadDatetime, "unterminated quote in date pattern")
		}
		c, n := pattern[0], 1
		switch {
		case strings.HasPrefix(pattern, "''"):
			fields, n = append(fields, field{text: "'"}), 2
		case c == '\'':
			quoted = !quoted
		case !quoted && ('a' <= c|0x20 && c|0x20 <= 'z' || strings.IndexByte("[]{}#", c) >= 0):
			for n < len(pattern) && pattern[n] == c {
				n++
			}
			if n > letters[c] || parsing && (c == 'y' && n != 4 || c == 'S' && n < 3) {
				return nil, value.Errorf(value.StateUnsupported,
					"%q in a date pattern is not supported: use %s, and put text in single quotes",
					pattern[:min(n, 10)], supported)
			}
			fields = append(fields, field{letter: c, count: n})
		default:
			fields = append(fields, field{text: pattern[:1]})
		}
		pattern = pattern[n:]
	}
	return fields, nil
}

// cachedFields is splitPattern, which it skips if the previous row had the same pattern.
func cachedFields(x *fn.Context, pattern string, parsing bool) ([]field, *value.Error) {
	if fields, ok := x.Cache.([]field); ok && x.CacheKey == pattern {
		return fields, nil
	}
	pattern = strings.Clone(pattern)
	fields, err := splitPattern(pattern, parsing)
	if err == nil {
		x.Cache, x.CacheKey = fields, pattern
	}
	return fields, err
}

// dateFormat formats a timestamp as Java's DateTimeFormatter does in English.
func dateFormat(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	fields, err := cachedFields(x, a[1].S, false)
	if err != nil {
		return value.NullDatum, err
	}
	if !inRange(a[0]) {
		return value.NullDatum, errRange
	}
	days, inDay := value.SplitTimestamp(a[0].I)
	out := make([]byte, 0, 32)
	for _, f := range fields {
		if f.letter == 0 {
			out = append(out, f.text...)
		} else {
			out = f.append(out, days, inDay)
		}
	}
	return x.TextResult(string(out))
}

func (f field) append(out []byte, days, inDay int64) []byte {
	year, month, day := value.CivilFromDays(days)
	hour := inDay / value.MicrosPerHour
	name := func(name string) []byte {
		if f.count < 4 {
			name = name[:3]
		}
		return append(out, name...)
	}
	var n int64
	switch f.letter {
	case 'y':
		if n = year; f.count == 2 {
			n %= 100
		}
	case 'M':
		if n = int64(month); f.count > 2 {
			return name(monthNames[month-1])
		}
	case 'd':
		n = int64(day)
	case 'D':
		n = days - value.DaysFromCivil(year, 1, 1) + 1
	case 'E':
		return name(dayNames[(days%7+7)%7])
	case 'a':
		return append(out, "AP"[hour/12], 'M')
	case 'H':
		n = hour
	case 'h':
		n = (hour+11)%12 + 1
	case 'K':
		n = hour % 12
	case 'k':
		n = (hour+23)%24 + 1
	case 'm':
		n = inDay / value.MicrosPerMinute % 60
	case 's':
		n = inDay / value.MicrosPerSecond % 60
	case 'S':
		n = inDay % value.MicrosPerSecond * 1000
		for range 9 - f.count {
			n /= 10
		}
	}
	digits := strconv.FormatInt(n, 10)
	for range f.count - len(digits) {
		out = append(out, '0')
	}
	return append(out, digits...)
}

// parseTimestamp reads a text that matches a pattern of numeric fields in full.
func parseTimestamp(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	fields, err := cachedFields(x, a[1].S, true)
	if err != nil {
		return value.NullDatum, err
	}
	const order = "yMdHmsS"
	parts := [len(order)]int64{1970, 1, 1}
	rest, ok := a[0].S, true
	for i := 0; i < len(fields) && ok; i++ {
		f := fields[i]
		if f.letter == 0 {
			rest, ok = strings.CutPrefix(rest, f.text)
			continue
		}
		most := max(f.count, 2)
		if i+1 < len(fields) && fields[i+1].letter != 0 { // nothing separates it from the next field
			most = f.count
		}
		n, width := int64(0), 0
		for ; width < min(most, len(rest)) && '0' <= rest[width] && rest[width] <= '9'; width++ {
			n = n*10 + int64(rest[width]-'0')
		}
		rest, ok = rest[width:], width >= f.count
		for ; f.letter == 'S' && width < 6; width++ {
			n *= 10
		}
		parts[strings.IndexByte(order, f.letter)] = n
	}
	if !ok || rest != "" || parts[3] > 23 || parts[4] > 59 || parts[5] > 59 {
		return value.NullDatum, value.Errorf(value.StateBadDatetime,
			"%.64q does not match the date pattern %.64q", a[0].S, a[1].S)
	}
	days, err := value.MakeDate(parts[0], parts[1], parts[2])
	if err != nil {
		return value.NullDatum, err
	}
	t, err := value.TimestampFromParts(days,
		(parts[3]*3600+parts[4]*60+parts[5])*value.MicrosPerSecond+parts[6])
	return value.NewTimestamp(t), err
}
