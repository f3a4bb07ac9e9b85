package value

import (
	"bytes"
	"math"
	"strconv"
)

// Format is like the function Format under the settings s.
func (s Settings) Format(d Datum) string { return string(s.AppendText(nil, d)) }

// AppendText is like the function AppendText under the settings s.
func (s Settings) AppendText(dst []byte, d Datum) []byte {
	switch k := d.Kind; {
	case s == Settings{} || d.Infinite() != 0:
	case k.hasInfinity():
		return s.appendDated(dst, d)
	case k == Interval:
		return s.intervals.appendText(dst, d.V)
	case k == Bytea && s.escape:
		return appendEscaped(dst, d.S)
	case k.Class() == ClassFloat && s.fewer > 0 && d.F == d.F && !math.IsInf(d.F, 0):
		digits := 15
		if k == Float4 {
			digits = 6
		}
		return strconv.AppendFloat(dst, d.F, 'g', max(digits+1-int(s.fewer), 1), 64)
	case k.Subtype().hasInfinity():
		return s.appendRanges(dst, k, Ranges(d))
	case k == Array || k == Record:
		d = s.Output(d)
	}
	return AppendText(dst, d)
}

// Output replaces each value whose output depends on the settings with its formatted text,
// including inside arrays and records. Code that is unaware of settings then formats the result
// correctly.
func (s Settings) Output(d Datum) Datum {
	return s.replace(d, func(d Datum) Datum { return NewText(s.Format(d)) }, false)
}

// OutputJSON is like Output for conversion to JSON, in which dates outside ranges always use ISO
// 8601 and floats remain numbers.
func (s Settings) OutputJSON(d Datum) Datum {
	styled := s
	s.style, s.order = styleISO, orderMDY
	return styled.replace(d, func(d Datum) Datum {
		if d.Kind.Ranged() {
			return NewText(styled.Format(d))
		}
		if d.Kind.Class() == ClassFloat {
			if rounded, err := parseFloat(s.Format(d), d.Kind); err == nil {
				return rounded
			}
			return d
		}
		if d.Kind != TimestampTZ || d.Infinite() != 0 {
			return NewText(s.Format(d))
		}
		days, inDay := SplitTimestamp(s.ToLocal(d.I))
		tail := AppendTimeTZ([]byte{'T'}, inDay, s.Offset(d.I))
		if s.Offset(d.I)%3600 == 0 {
			tail = append(tail, ":00"...)
		}
		return NewText(string(appendDated(nil, days, tail)))
	}, true)
}

// replace applies f to the values that the settings affect. If json is set, f maps floats to floats,
// and DateStyle affects only ranges.
func (s Settings) replace(d Datum, f func(Datum) Datum, json bool) Datum {
	affects := func(k Kind) bool {
		a := Of(k).OutputAspects()
		if json && !k.Ranged() {
			a &^= DateOutput
		}
		return s.Only(a) != Settings{}
	}
	var parts []Datum
	switch {
	case d.Kind == Record:
		parts = RecordValues(d)
	case d.Kind == Array && (ArrayElem(d) == Record || affects(ArrayElem(d))):
		parts = ArrayElems(d)
	case affects(d.Kind):
		return f(d)
	default:
		return d
	}
	for i, p := range parts {
		parts[i] = s.replace(p, f, json)
	}
	if d.Kind == Record {
		return NewRecord(parts)
	}
	elem := Text
	if ArrayElem(d) == Record || json && ArrayElem(d).Class() == ClassFloat {
		elem = ArrayElem(d)
	}
	return NewShapedArray(Of(elem), ArrayDims(d), parts)
}

// appendDated follows EncodeDateOnly and EncodeDateTime in PostgreSQL's datetime.c.
func (s Settings) appendDated(dst []byte, d Datum) []byte {
	days, inDay := d.I, int64(0)
	switch d.Kind {
	case Timestamp:
		days, inDay = SplitTimestamp(d.I)
	case TimestampTZ:
		days, inDay = SplitTimestamp(s.ToLocal(d.I))
	}
	if s.style == styleISO {
		if d.Kind != TimestampTZ {
			return AppendText(dst, d)
		}
		var tail [32]byte
		return appendDated(dst, days, AppendTimeTZ(append(tail[:0], ' '), inDay, s.Offset(d.I)))
	}
	year, month, day := CivilFromDays(days)
	era := ""
	if year <= 0 {
		year, era = 1-year, " BC"
	}
	if s.style == stylePostgres && d.Kind != Date {
		dst = append(s.appendNamedDay(dst, days, month, day), ' ')
		dst = appendPadded(append(appendClock(dst, inDay), ' '), year, 4)
	} else {
		first, second, between := month, day, " /-."[s.style]
		if s.order == orderDMY || s.style == styleGerman {
			first, second = day, month
		}
		dst = append(appendPadded(dst, int64(first), 2), between)
		dst = append(appendPadded(dst, int64(second), 2), between)
		if dst = appendPadded(dst, year, 4); d.Kind != Date {
			dst = appendClock(append(dst, ' '), inDay)
		}
	}
	if d.Kind == TimestampTZ {
		label := s.Label(d.I)
		dst = append(append(dst, ' '), label[:min(len(label), 10)]...)
	}
	return append(dst, era...)
}

// appendNamedDay appends a day in the form "Sun Mar 01" or "Sun 01 Mar".
func (s Settings) appendNamedDay(dst []byte, days int64, month, day int) []byte {
	dst = append(dst, "Sun Mon Tue Wed Thu Fri Sat "[4*floorMod(days+4, 7):][:4]...)
	name := "JanFebMarAprMayJunJulAugSepOctNovDec"[3*(month-1):][:3]
	if s.order == orderDMY {
		return append(append(appendPadded(dst, int64(day), 2), ' '), name...)
	}
	return appendPadded(append(append(dst, name...), ' '), int64(day), 2)
}

// appendEscaped appends a bytea in escape format.
func appendEscaped(dst []byte, s string) []byte {
	for i := range len(s) {
		switch c := s[i]; {
		case c == '\\':
			dst = append(dst, c, c)
		case c < ' ' || c > '~':
			dst = append(dst, '\\', '0'+c>>6, '0'+c>>3&7, '0'+c&7)
		default:
			dst = append(dst, c)
		}
	}
	return dst
}

// intervalFields holds the years, months, days, hours, minutes and microseconds of an interval.
type intervalFields [6]int64

// appendText follows EncodeInterval in PostgreSQL's datetime.c.
func (style intervalStyle) appendText(dst []byte, v IntervalValue) []byte {
	f := intervalFields{
		int64(v.Months / 12), int64(v.Months % 12), int64(v.Days),
		v.Micros / MicrosPerHour, v.Micros / MicrosPerMinute % 60, v.Micros % MicrosPerMinute,
	}
	switch {
	case style == intervalPostgres:
		return v.AppendText(dst)
	case f == intervalFields{}:
		return append(dst, [...]string{intervalVerbose: "@ 0", "0", "PT0S"}[style]...)
	case style == intervalISO:
		return f.appendISO(dst)
	case style == intervalVerbose:
		return f.appendVerbose(dst)
	}
	return f.appendSQL(dst)
}

// appendField appends field i multiplied by sign. Microseconds are written as seconds.
func (f intervalFields) appendField(dst []byte, i int, sign int64) []byte {
	n := f[i] * sign
	if i < 5 {
		return strconv.AppendInt(dst, n, 10)
	}
	if n < 0 {
		dst, n = append(dst, '-'), -n
	}
	return appendFraction(strconv.AppendInt(dst, n/MicrosPerSecond, 10), n%MicrosPerSecond)
}

func (f intervalFields) appendISO(dst []byte) []byte {
	dst = append(dst, 'P')
	for i, n := range f {
		if i == 3 {
			dst = append(dst, 'T')
		}
		if n != 0 {
			dst = append(f.appendField(dst, i, 1), "YMDHMS"[i])
		}
	}
	return bytes.TrimSuffix(dst, []byte("T"))
}

// appendVerbose appends the postgres_verbose format. All fields are relative to the sign of the
// first non-zero one, which is written as "ago" if it is negative.
func (f intervalFields) appendVerbose(dst []byte) []byte {
	dst = append(dst, '@')
	sign := int64(0)
	for i, unit := range [...]string{" year", " mon", " day", " hour", " min", " sec"} {
		if f[i] == 0 {
			continue
		}
		if sign == 0 {
			sign = min(max(f[i], -1), 1)
		}
		dst = append(f.appendField(append(dst, ' '), i, sign), unit...)
		if i < 5 && f[i]*sign != 1 || i == 5 && max(f[i], -f[i]) != MicrosPerSecond {
			dst = append(dst, 's')
		}
	}
	if sign < 0 {
		dst = append(dst, " ago"...)
	}
	return dst
}

// appendSQL appends a standard year-month or day-time literal if possible. Any other interval is
// written with all fields, each with an explicit sign.
func (f intervalFields) appendSQL(dst []byte) []byte {
	var negative, positive bool
	var abs intervalFields
	for i, n := range f {
		negative, positive, abs[i] = negative || n < 0, positive || n > 0, max(n, -n)
	}
	months, clock := f[0]|f[1], f[3]|f[4]|f[5] // negative if any of the fields is
	full := negative && positive || months != 0 && f[2]|clock != 0
	sign := func(n int64) {
		if n < 0 {
			dst = append(dst, '-')
		} else if full {
			dst = append(dst, '+')
		}
	}
	if full || months != 0 {
		sign(months)
		if dst = abs.appendField(append(abs.appendField(dst, 0, 1), '-'), 1, 1); !full {
			return dst
		}
		dst = append(dst, ' ')
	}
	if full || f[2] != 0 {
		sign(f[2])
		dst = append(abs.appendField(dst, 2, 1), ' ')
	}
	if full || f[2] == 0 {
		sign(clock)
	}
	dst = appendPadded(append(abs.appendField(dst, 3, 1), ':'), abs[4], 2)
	dst = appendPadded(append(dst, ':'), abs[5]/MicrosPerSecond, 2)
	return appendFraction(dst, abs[5]%MicrosPerSecond)
}
