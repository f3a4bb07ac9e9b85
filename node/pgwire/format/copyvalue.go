package format

import "weir/stream/value"

// Most values of a large COPY are in the form that PostgreSQL prints. The functions here parse only
// that form, several times faster than value.Settings.Parse, and leave every other text and every
// error to it.

// maxDigits is the number of digits that always fit in an int64.
const maxDigits = 18

// appendCanonical appends text to v, and reports true, if it is a plain value of v's type.
func appendCanonical(v *value.Vec, text []byte) (ok bool) {
	var x int64
	var whole, scale int
	switch t := &v.Type; t.Kind {
	case value.Int2, value.Int4, value.Int8:
		x, _, scale, ok = scanNumber(text)
		lo, hi := t.Kind.IntRange()
		ok = ok && scale == 0 && lo <= x && x <= hi
	case value.Numeric:
		x, whole, scale, ok = scanNumber(text)
		if ok = ok && !t.HasWideModifier(); t.Precision > 0 {
			for ok = ok && whole <= int(t.Precision)-int(t.Scale) && scale <= int(t.Scale) &&
				whole+int(t.Scale) <= maxDigits; ok && scale < int(t.Scale); scale++ {
				x *= 10
			}
		}
		if ok {
			v.AppendDecimal(value.Decimal{Coef: value.Int128FromInt64(x), Scale: uint8(scale)})
		}
		return ok
	case value.Text:
		if ok = !t.Declared() && value.IsASCII(text); ok {
			v.AppendBytes(text)
		}
		return ok
	case value.Date:
		x, ok = scanDate(text)
	case value.Timestamp:
		x, ok = scanTimestamp(text)
		ok = ok && !t.Declared()
	}
	if ok {
		v.AppendInt(x)
	}
	return ok
}

// scanNumber reads [-]digits[.digits], and returns the number of digits on each side of the point.
func scanNumber(text []byte) (x int64, whole, scale int, ok bool) {
	negative := len(text) > 0 && text[0] == '-'
	if negative {
		text = text[1:]
	}
	whole = len(text)
	for i := range len(text) {
		if digit := text[i] - '0'; digit <= 9 {
			x = 10*x + int64(digit)
		} else if text[i] == '.' && whole == len(text) && i+1 < len(text) {
			whole, scale = i, len(text)-i-1
		} else {
			return 0, 0, 0, false
		}
	}
	if negative {
		x = -x
	}
	return x, whole, scale, whole > 0 && whole+scale <= maxDigits
}

// field returns the value of a few digits, or -1 if it is above most or they are not digits.
func field(digits []byte, most int64) (x int64) {
	for i := range len(digits) {
		if digits[i]-'0' > 9 {
			return -1
		}
		x = 10*x + int64(digits[i]-'0')
	}
	if x > most {
		return -1
	}
	return x
}

// daysOfMonth omits leap days, which are rare enough for the general parser.
var daysOfMonth = [...]int64{0, 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31}

// scanDate reads YYYY-MM-DD, which means the same in every DateStyle.
func scanDate(text []byte) (days int64, ok bool) {
	if len(text) != len("YYYY-MM-DD") || text[4] != '-' || text[7] != '-' {
		return 0, false
	}
	year, month := field(text[:4], 9999), field(text[5:7], 12)
	if year < 1 || month < 1 {
		return 0, false
	}
	day := field(text[8:], daysOfMonth[month])
	if day < 1 {
		return 0, false
	}
	return value.DaysFromCivil(year, int(month), int(day)), true
}

// scanTimestamp reads YYYY-MM-DD HH:MM:SS[.FFFFFF].
func scanTimestamp(text []byte) (micros int64, ok bool) {
	const whole = len("YYYY-MM-DD HH:MM:SS")
	if len(text) < whole || text[10] != ' ' || text[13] != ':' || text[16] != ':' {
		return 0, false
	}
	if fraction := text[whole:]; len(fraction) > 0 {
		if fraction[0] != '.' || len(fraction) < len(".F") || len(fraction) > len(".FFFFFF") {
			return 0, false
		}
		micros = field(fraction[1:], 999_999)
		for range len(".FFFFFF") - len(fraction) {
			micros *= 10
		}
	}
	days, ok := scanDate(text[:10])
	hour, minute, second := field(text[11:13], 23), field(text[14:16], 59), field(text[17:19], 59)
	return days*value.MicrosPerDay + ((hour*60+minute)*60+second)*value.MicrosPerSecond + micros,
		ok && min(hour, minute, second, micros) >= 0
}
