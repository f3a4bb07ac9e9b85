package value

import (
	"strings"

	"weir/internal/invariant"
)

const emptyRange = "empty"

// Ranges returns the ranges of a range or a multirange in ascending order. An empty range has none.
func Ranges(d Datum) []Range {
	rs, err := Settings{}.readRanges(d.S, d.Kind)
	invariant.Check(err == nil, "malformed range: %v", err)
	return rs
}

// ValidRanges reports whether text is the stored form of a range or multirange of kind k.
func ValidRanges(k Kind, text string) bool {
	// Validation is not metered, and an exponent of a few bytes can stand for 4,000 digits.
	if k.Subtype() == Numeric && text != emptyRange && strings.ContainsAny(text, "eE") {
		return false
	}
	d, err := Settings{}.parseRanges(text, k)
	return err == nil && d.S == text
}

// parseRanges is the input function of ranges and multiranges.
func (s Settings) parseRanges(text string, k Kind) (Datum, *Error) {
	rs, err := s.readRanges(text, k)
	if err != nil {
		return NullDatum, err
	}
	return FromRanges(k, UniteRanges(rs)), nil
}

// readRanges returns the ranges of a literal that are not empty, in the order of the text.
func (s Settings) readRanges(text string, k Kind) ([]Range, *Error) {
	p := rangeParser{settings: s, subtype: k.Subtype(), rest: text}
	what := "range"
	if k.IsRange() {
		p.readRange(true)
	} else if what = "multirange"; !p.accept('{') {
		p.malformed = true
	} else if !p.accept('}') {
		for more := true; more; more = p.ok() && p.accept(',') {
			if p.readRange(false); len(p.ranges) > MaxRanges {
				return nil, ErrTooManyRanges
			}
		}
		p.malformed = p.malformed || !p.accept('}')
	}
	if p.err == nil && (p.malformed || trimSpace(p.rest) != "") {
		p.err = Errorf(StateBadText, "malformed %s literal: %q", what, text)
	}
	return p.ranges, p.err
}

type rangeParser struct {
	settings  Settings
	subtype   Kind
	rest      string
	ranges    []Range
	malformed bool
	err       *Error // of a bound, or of their order
}

func (p *rangeParser) ok() bool { return !p.malformed && p.err == nil }

func (p *rangeParser) skipSpace() {
	for p.rest != "" && (p.rest[0] == ' ' || p.rest[0] >= '\t' && p.rest[0] <= '\r') {
		p.rest = p.rest[1:]
	}
}

// accept consumes white space, and then c if that is next.
func (p *rangeParser) accept(c byte) bool {
	if p.skipSpace(); p.rest == "" || p.rest[0] != c {
		return false
	}
	p.rest = p.rest[1:]
	return true
}

// readRange reads one range. If it must be the last thing in the text, that is checked before its
// bounds are, as in PostgreSQL.
func (p *rangeParser) readRange(last bool) {
	p.skipSpace()
	if n := len(emptyRange); len(p.rest) >= n && strings.EqualFold(p.rest[:n], emptyRange) {
		p.rest = p.rest[n:]
		return
	}
	var bounds [2]Bound
	bounds[0].Inclusive = p.accept('[')
	opened := bounds[0].Inclusive || p.accept('(')
	lower, hasLower := p.boundText()
	separated := p.accept(',')
	upper, hasUpper := p.boundText()
	bounds[1].Inclusive = p.accept(']')
	closed := bounds[1].Inclusive || p.accept(')')
	if !opened || !separated || !closed || last && trimSpace(p.rest) != "" {
		p.malformed = true
		return
	}
	if hasLower {
		bounds[0].Value, p.err = p.boundValue(lower)
	}
	if hasUpper && p.err == nil {
		bounds[1].Value, p.err = p.boundValue(upper)
	}
	if p.err == nil {
		p.ranges, p.err = appendBetween(p.ranges, bounds[0], bounds[1])
	}
}

// boundText reads up to a comma or a closing bracket, and removes quotes and escapes. present is
// false if the bound is omitted.
func (p *rangeParser) boundText() (text string, present bool) {
	s, quoted, quotes, end := p.rest, false, 0, 0
	escaped := false
	for ; end < len(s) && (quoted || s[end] != ',' && s[end] != ')' && s[end] != ']'); end++ {
		switch s[end] {
		case '\\':
			end, escaped = min(end+1, len(s)-1), true
		case '"':
			quoted, quotes = !quoted, quotes+1
		}
	}
	text, p.rest = s[:end], s[end:]
	switch {
	case !escaped && quotes == 0:
	case !escaped && quotes == 2 && text[0] == '"' && text[end-1] == '"':
		text = text[1 : end-1]
	default:
		text = unquoteBound(text)
	}
	return text, end > 0
}

func unquoteBound(s string) string {
	var out []byte
	quoted := false
	for i := 0; i < len(s); i++ {
		switch {
		case i+1 < len(s) && (s[i] == '\\' || quoted && s[i] == '"' && s[i+1] == '"'):
			i++
		case s[i] == '"':
			quoted = !quoted
			continue
		}
		out = append(out, s[i])
	}
	return string(out)
}

func (p *rangeParser) boundValue(text string) (Datum, *Error) {
	if d, ok := parseStoredTime(text, p.subtype); ok {
		return d, nil
	}
	return p.settings.ParseLossless(text, Of(p.subtype))
}

// parseStoredTime is the fast path for a date or timestamp of the years 1 to 9999 as Format prints
// it, which all settings read alike.
func parseStoredTime(s string, k Kind) (_ Datum, ok bool) {
	layout := "0000-00-00 00:00:00.000000"
	if ok = k.hasInfinity(); k == TimestampTZ {
		s, ok = strings.CutSuffix(s, "+00")
	}
	if !ok || len(s) > len(layout) || k == Date && len(s) != 10 ||
		k != Date && (len(s) < 19 || len(s) == 20) {
		return NullDatum, false
	}
	var fields [7]int64 // from the year to the microseconds
	at := 0
	for i := range len(layout) {
		switch c := layout[i]; {
		case c != '0' && (i >= len(s) || s[i] == c):
			at++
		case c == '0' && i >= len(s):
			fields[at] *= 10
		case c == '0' && isDigit(s[i]):
			fields[at] = 10*fields[at] + int64(s[i]-'0')
		default:
			return NullDatum, false
		}
	}
	if fields[0] == 0 || fields[1] < 1 || fields[1] > 12 || fields[3] > 23 || fields[4] > 59 ||
		fields[5] > 59 {
		return NullDatum, false
	}
	days := DaysFromCivil(fields[0], int(fields[1]), int(fields[2]))
	if _, _, day := CivilFromDays(days); int64(day) != fields[2] {
		return NullDatum, false
	}
	if k == Date {
		return NewDate(days), true
	}
	seconds := ((days*24+fields[3])*60+fields[4])*60 + fields[5]
	return NewInt(k, seconds*MicrosPerSecond+fields[6]), true
}

// appendRanges appends the text of the range or multirange of kind k that consists of rs.
func (s Settings) appendRanges(dst []byte, k Kind, rs []Range) []byte {
	if k.IsMultirange() {
		dst = append(dst, '{')
	} else if len(rs) == 0 {
		return append(dst, emptyRange...)
	}
	for i, r := range rs {
		if i > 0 {
			dst = append(dst, ',')
		}
		opening, closing := byte('('), byte(')')
		if r.Lower.Inclusive {
			opening = '['
		}
		if r.Upper.Inclusive {
			closing = ']'
		}
		dst = append(s.appendBound(append(dst, opening), r.Lower.Value), ',')
		dst = append(s.appendBound(dst, r.Upper.Value), closing)
	}
	if k.IsMultirange() {
		dst = append(dst, '}')
	}
	return dst
}

func (s Settings) appendBound(dst []byte, d Datum) []byte {
	if d.IsNull() {
		return dst
	}
	start := len(dst)
	if dst = s.AppendText(dst, d); d.Kind.hasInfinity() && needsRecordQuotes(dst[start:]) {
		dst = appendRecordQuoted(dst[:start], string(dst[start:]))
	}
	return dst
}
