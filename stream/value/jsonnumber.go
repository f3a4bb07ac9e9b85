package value

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// A number of a jsonb may be one that no numeric has room for, such as most of double precision. It
// is kept as its digits then, up to MaxWideJSON of them; beyond, it is what a numeric makes of it.
const MaxWideJSON = 400

// numberParts is 0.digits * 10^exp. The digits begin and end with one that is not 0; 0 has none.
type numberParts struct {
	neg    bool
	digits string
	exp    int
}

// partsOf reads a number in the grammar of JSON; ok is false if its exponent is beyond all bounds.
func partsOf(text string) (p numberParts, ok bool) {
	text, p.neg = strings.CutPrefix(text, "-")
	mantissa, exponent := text, ""
	if e := strings.IndexAny(text, "eE"); e >= 0 {
		mantissa, exponent = text[:e], text[e+1:]
	}
	whole, fraction, _ := strings.Cut(mantissa, ".")
	all := whole + fraction
	p.digits = strings.TrimLeft(all, "0")
	p.exp = len(whole) - (len(all) - len(p.digits))
	p.digits = strings.TrimRight(p.digits, "0")
	if exponent == "" || p.digits == "" {
		return p, true
	}
	e, err := strconv.ParseInt(exponent, 10, 32)
	p.exp += int(e)
	return p, err == nil
}

// numeric reports whether a numeric has room for all digits where they stand.
func (p numberParts) numeric() bool {
	n := len(p.digits)
	return n <= MaxPrecision && n-p.exp <= MaxPrecision && p.exp <= MaxPrecision || n == 0
}

// text writes all digits, without an exponent.
func (p numberParts) text() string {
	s, n := "", len(p.digits)
	if p.neg {
		s = "-"
	}
	switch {
	case p.exp <= 0:
		return s + "0." + strings.Repeat("0", -p.exp) + p.digits
	case p.exp >= n:
		return s + p.digits + strings.Repeat("0", p.exp-n)
	}
	return s + p.digits[:p.exp] + "." + p.digits[p.exp:]
}

// wide returns the text of a number that no numeric has room for, "" for any other.
func wide(number string) string {
	p, ok := partsOf(number)
	if !ok || p.numeric() || max(len(p.digits), p.exp, len(p.digits)-p.exp) > MaxWideJSON {
		return ""
	}
	return p.text()
}

// NewJSONNumber makes a number of its text, as JSON or a float writes it.
func NewJSONNumber(text string) (JSON, *Error) {
	j := JSON{Kind: JSONNumber, Wide: wide(text)}
	if j.Wide != "" {
		return j, nil
	}
	var err *Error
	j.Num, err = ParseDecimal(text)
	return j, err
}

// JSONDigits makes the number 0.digits * 10^exp. ok is false if the digits, which are characters,
// begin or end with 0, or are too many.
func JSONDigits(neg bool, digits string, exp int) (j JSON, ok bool) {
	p := numberParts{neg, digits, exp}
	n := len(digits)
	if n == 0 || digits[0] == '0' || digits[n-1] == '0' || max(n, exp, n-exp) > MaxWideJSON {
		return JSON{}, false
	}
	j, err := NewJSONNumber(p.text())
	return j, err == nil
}

// Digits is the inverse of JSONDigits.
func (j JSON) Digits() (neg bool, digits string, exp int) {
	p, _ := partsOf(string(j.AppendText(nil)))
	return p.neg, p.digits, p.exp
}

// Numeric returns a number as a numeric, which rounds one that is wide; 22003 if it is too great.
func (j JSON) Numeric() (Decimal, *Error) {
	if j.Wide == "" {
		return j.Num, nil
	}
	return ParseDecimal(j.Wide)
}

// CompareNumber orders numbers.
func (j JSON) CompareNumber(k JSON) int {
	if j.Wide == "" && k.Wide == "" {
		return j.Num.Cmp(k.Num)
	}
	a, _ := partsOf(string(j.AppendText(nil)))
	b, _ := partsOf(string(k.AppendText(nil)))
	sign := func(p numberParts) int {
		switch {
		case p.digits == "":
			return 0
		case p.neg:
			return -1
		}
		return 1
	}
	if order := cmp.Compare(sign(a), sign(b)); order != 0 || sign(a) == 0 {
		return order
	}
	return sign(a) * cmp.Or(cmp.Compare(a.exp, b.exp), strings.Compare(a.digits, b.digits))
}

// HasWideJSON reports whether a column has a value that version 1 of the rules does not know: a
// jsonb with a number that is wide, or an array that IsShaped.
func (v *Vec) HasWideJSON() bool {
	array := v.Type.Kind == Array && v.Type.Elem == JSONB
	if v.Type.Kind != JSONB && v.Type.Kind != Array {
		return false
	}
	for i := range v.Len() {
		switch {
		case v.IsNull(i):
		case v.Type.Kind == Array && IsShaped(v.Datum(i)):
			return true
		case !array && hasWide(v.Text(i)):
			return true
		case array && slices.ContainsFunc(ArrayElems(v.Datum(i)), func(d Datum) bool {
			return !d.IsNull() && hasWide([]byte(d.S))
		}):
			return true
		}
	}
	return false
}

// hasWide reports whether the text of a jsonb has a number that is wide.
func hasWide(canonical []byte) bool {
	digits := 0
	for _, c := range canonical {
		if digits++; c != '.' && (c < '0' || c > '9') {
			digits = 0
		}
		if digits > MaxPrecision { // or a text has so many
			former, err := ParseJSON(string(canonical))
			wide, _ := ParseWideJSON(string(canonical))
			return err != nil || former != wide
		}
	}
	return false
}
