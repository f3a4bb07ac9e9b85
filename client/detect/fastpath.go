package detect

import (
	"unicode/utf8"

	"weir/stream/value"
)

// Append is the fast path for unambiguous fields, which are the majority. It appends the field to
// col and returns true, or returns false if the caller must use Datum. The value is the same as
// Datum would return.
func (r *Parser) Append(col *value.Vec, text string) bool {
	switch col.Type.Kind {
	case value.Text:
		if !plainText(text) || col.Type.Declared() { // varchar(n) and json need a check
			return false
		}
		col.Bytes = append(col.Bytes, text...)
		col.EndBytes()
		return true
	case value.Int2, value.Int4, value.Int8:
		n, ok := plainInt(text)
		lo, hi := col.Type.Kind.IntRange()
		if !ok || n < lo || n > hi || r.Learn {
			return false
		}
		col.AppendInt(n)
		return true
	case value.Numeric:
		if r.Learn || r.decimal.answer == "," || r.doubts(text) {
			return false
		}
		d, ok := plainDecimal(text, col.Type)
		if ok {
			col.AppendDecimal(d)
		}
		return ok
	case value.Timestamp:
		micros, ok := r.plainTime(text)
		if ok {
			col.AppendInt(micros)
		}
		return ok
	case value.Date:
		day, ok := plainDay(text)
		if ok {
			col.AppendInt(day)
		}
		return ok
	}
	return false
}

// plainText reports whether text is a valid text value: UTF-8 without NUL.
func plainText(text string) bool {
	for i := range len(text) {
		if c := text[i]; c == 0 || c >= utf8.RuneSelf {
			return value.CheckText(text) == nil
		}
	}
	return true
}

// plainDigits is the number of digits that always fit into an int64.
const plainDigits = 18

func plainInt(text string) (n int64, ok bool) {
	digits := text
	if digits != "" && digits[0] == '-' {
		digits = digits[1:]
	}
	if digits == "" || len(digits) > plainDigits {
		return 0, false
	}
	for i := range len(digits) {
		c := digits[i] - '0'
		if c > 9 {
			return 0, false
		}
		n = n*10 + int64(c)
	}
	if len(digits) < len(text) {
		n = -n
	}
	return n, true
}

// powers lists the powers of ten that fit into an int64.
var powers = func() (p [plainDigits + 1]int64) {
	p[0] = 1
	for i := range plainDigits {
		p[i+1] = 10 * p[i]
	}
	return p
}()

// plainDecimal parses a number with an optional decimal point, provided that it needs no rounding.
func plainDecimal(text string, t value.Type) (d value.Decimal, ok bool) {
	digits := text
	if digits != "" && digits[0] == '-' {
		digits = digits[1:]
	}
	n, point, seen := int64(0), -1, 0
	for i := range len(digits) {
		c := digits[i] - '0'
		if c > 9 {
			if digits[i] != '.' || point >= 0 {
				return d, false
			}
			point = i
			continue
		}
		if seen++; seen > plainDigits {
			return d, false
		}
		n = n*10 + int64(c)
	}
	if seen == 0 || t.HasWideModifier() {
		return d, false
	}
	scale := 0
	if point >= 0 {
		scale = len(digits) - 1 - point
	}
	if t.Precision > 0 {
		more := int(t.Scale) - scale
		if more < 0 || seen+more > plainDigits {
			return d, false
		}
		n, scale = n*powers[more], int(t.Scale)
		if int(t.Precision) <= plainDigits && n >= powers[t.Precision] {
			return d, false
		}
	}
	if len(digits) < len(text) {
		n = -n
	}
	d = value.DecimalFromInt64(n)
	d.Scale = uint8(scale)
	return d, true
}

// plainDay parses a date of the form 2026-01-31.
func plainDay(text string) (days int64, ok bool) {
	if len(text) != len("2026-01-31") {
		return 0, false
	}
	micros, ok := plainMidnight(text)
	return micros / (86_400 * value.MicrosPerSecond), ok
}
