package detect

import (
	"math"
	"strconv"
	"strings"

	"weir/stream/value"
)

// Rounded reports whether a value has lost digits, its time of day or its date since the last
// call.
func (r *Parser) Rounded() bool {
	rounded := r.rounded
	r.rounded = false
	return rounded
}

// Rounds reports whether d, which is text parsed as type t, differs from the value that text
// denotes.
func Rounds(text string, t value.Type, d value.Datum) bool {
	switch t.Kind {
	case value.Numeric:
		digits, exponent := significand(text)
		_, scale := t.NumericModifier() // a negative one rounds to tens, hundreds and so on
		return digits != "" && d.D.IsFinite() && -exponent > d.D.DisplayScale()+min(scale, 0)
	case value.Float4, value.Float8:
		return !floatHolds(text, d.F, t.Kind)
	case value.Date:
		if len(text) <= len("2026-01-31") {
			return false
		}
		at, err := value.Parse(text, value.Of(value.Timestamp))
		return err == nil && at.I != d.I*86_400*value.MicrosPerSecond
	case value.Time:
		return yearFirst.MatchString(text) || hasZone(text) || secondDigits(text) > t.Digits()
	case value.Timestamp, value.TimestampTZ:
		return secondDigits(text) > t.Digits()
	case value.Interval:
		exact, err := value.Parse(text, t.Loose())
		return err == nil && exact.V != d.V || secondDigits(text) > t.Digits()
	case value.Array:
		return t.Elem != value.Text && roundsElement(text, t.ElemType(), d)
	}
	return false
}

func roundsElement(text string, elem value.Type, d value.Datum) bool {
	texts, err := value.Parse(text, value.ArrayOf(value.Of(value.Text)))
	if err != nil {
		return false
	}
	values := value.ArrayElems(d)
	for i, e := range value.ArrayElems(texts) {
		if !e.IsNull() && i < len(values) && Rounds(e.S, elem, values[i]) {
			return true
		}
	}
	return false
}

// significand returns the digits of a number without leading and trailing zeros, and the power of
// ten of the last one: 0.0250 yields 25 and -3.
func significand(text string) (digits string, exponent int) {
	text = strings.TrimLeft(strings.TrimSpace(text), "+-")
	if at := strings.IndexAny(text, "eE"); at >= 0 {
		exponent, _ = strconv.Atoi(text[at+1:]) // the caller has checked the syntax
		text = text[:at]
	}
	integer, fraction, _ := strings.Cut(text, ".")
	all := integer + fraction
	digits = strings.TrimRight(all, "0")
	return strings.TrimLeft(digits, "0"), exponent - len(fraction) + len(all) - len(digits)
}

// floatHolds reports whether f gives back all digits of text. By this measure a float holds 0.1,
// although it is not exactly one tenth.
func floatHolds(text string, f float64, k value.Kind) bool {
	bits, safe := 64, 15
	if k == value.Float4 {
		bits, safe = 32, 6
	}
	if len(text) <= safe || math.IsNaN(f) || math.IsInf(f, 0) {
		return true
	}
	digits, _ := significand(text)
	for _, precision := range []int{-1, len(digits) - 1} {
		if back, _ := significand(strconv.FormatFloat(f, 'e', precision, bits)); back == digits {
			return true
		}
	}
	return false
}

// secondDigits returns the number of significant fractional digits in the seconds of a time.
func secondDigits(text string) int {
	_, clock, _ := strings.Cut(text, ":")
	_, fraction, _ := strings.Cut(clock, ".")
	fraction = fraction[:len(fraction)-len(strings.TrimLeft(fraction, "0123456789"))]
	return len(strings.TrimRight(fraction, "0"))
}

func isInteger(t value.Type) bool {
	return t.Kind == value.Int2 || t.Kind == value.Int4 || t.Kind == value.Int8
}

// wholeNumber rewrites a whole number such as 12.0 or 1.2e1 as an integer. It returns other text
// unchanged.
func wholeNumber(text string) string {
	if !strings.ContainsAny(text, ".eE") {
		return text
	}
	d, err := value.ParseDecimal(text)
	if digits, exponent := significand(text); err != nil || digits != "" && exponent < 0 {
		return text
	}
	return d.Trim().String()
}

// withoutZeroFraction rewrites 12.0 as 12, for an integer column of a text file. It leaves 1.000,
// which may mean a thousand, and 4.00123E+12, which is what a spreadsheet leaves of a long code.
func withoutZeroFraction(text string) string {
	integer, fraction, _ := strings.Cut(text, ".")
	if fraction == "" || len(fraction) == 3 || strings.Trim(fraction, "0") != "" {
		return text
	}
	return integer
}
