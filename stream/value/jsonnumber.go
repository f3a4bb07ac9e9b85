package value

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// MaxWideJSON is the maximum number of digits of a wide number in protocol versions 2 and 3. A wide
// number is a jsonb number that does not fit in a narrow numeric, as is true of most of the range
// of double precision. These versions convert a longer number as they would a numeric.
const MaxWideJSON = 400

// numberParts represents 0.digits * 10^exp. digits has no leading or trailing zeros, and is empty
// for the number 0.
type numberParts struct {
	neg    bool
	digits string
	exp    int
}

// partsOf parses a JSON number. ok is false if its exponent does not fit in 32 bits.
func partsOf(text string) (p numberParts, ok bool) {
	text, p.neg = strings.CutPrefix(text, "-")
	mantissa, exponent := text, ""
	if e := strings.IndexAny(text, "eE"); e >= 0 {
		mantissa, exponent = text[:e], text[e+1:]
	}
	integer, fraction, _ := strings.Cut(mantissa, ".")
	all := integer + fraction
	p.digits = strings.TrimLeft(all, "0")
	p.exp = len(integer) - (len(all) - len(p.digits))
	p.digits = strings.TrimRight(p.digits, "0")
	if exponent == "" || p.digits == "" {
		return p, true
	}
	e, err := strconv.ParseInt(exponent, 10, 32)
	p.exp += int(e)
	return p, err == nil
}

// numeric reports whether the number fits in a numeric without rounding.
func (p numberParts) numeric() bool {
	n := len(p.digits)
	return n <= MaxPrecision && n-p.exp <= MaxPrecision && p.exp <= MaxPrecision || n == 0
}

// text formats the number in full, without an exponent.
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

// wide returns the full text of a wide number, or "" for any other number.
func wide(number string) string {
	p, ok := partsOf(number)
	if !ok || p.numeric() || max(len(p.digits), p.exp, len(p.digits)-p.exp) > MaxWideJSON {
		return ""
	}
	return p.text()
}

// NewJSONNumber parses a number in JSON or float syntax.
func NewJSONNumber(text string) (JSON, *Error) {
	j := JSON{Kind: JSONNumber, Wide: wide(text)}
	if j.Wide != "" {
		return j, nil
	}
	var err *Error
	j.Num, err = ParseDecimal(text)
	return j, err
}

// JSONFromNumeric returns the number d, or a string if d is not finite.
func JSONFromNumeric(d Decimal) JSON {
	switch {
	case !d.IsWide():
		return JSON{Kind: JSONNumber, Num: d}
	case d.IsFinite():
		return JSON{Kind: JSONNumber, Wide: d.String()}
	}
	return JSON{Kind: JSONString, Str: d.String()}
}

// Exact returns the value of a number.
func (j JSON) Exact() Decimal {
	if j.Wide == "" {
		return j.Num
	}
	return newWide(j.Wide)
}

// Numeric converts a number to a narrow numeric, rounding it if it is wide. It fails with SQLSTATE
// 22003 if the number is too large.
func (j JSON) Numeric() (Decimal, *Error) {
	if j.Wide == "" {
		return j.Num, nil
	}
	return ParseDecimal(j.Wide)
}

// CompareNumber compares two JSON numbers.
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

// HasWideJSON reports whether a column contains a value that protocol version 1 does not support: a
// jsonb with a wide number, or an array for which IsShaped is true.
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

// hasWide reports whether the text of a jsonb value contains a wide number.
func hasWide(canonical []byte) bool {
	digits := 0
	for _, c := range canonical {
		if digits++; c != '.' && (c < '0' || c > '9') {
			digits = 0
		}
		if digits > MaxPrecision { // the digits may be inside a string, so parse to be sure
			narrow, err := ParseJSON(string(canonical))
			wide, _ := ParseWideJSON(string(canonical))
			return err != nil || narrow != wide
		}
	}
	return false
}
