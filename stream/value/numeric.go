package value

import (
	"cmp"
	"encoding/binary"
	"math/big"
	"slices"
	"strings"
	"unique"

	"weir/internal/invariant"
)

// A numeric is narrow if it is finite, has at most MaxPrecision digits and a scale of at most
// MaxPrecision. Every other numeric is wide, and is held as its output text. That makes the size of
// a wide value the same in memory, in rows and on the wire, and lets decoders validate it in one
// pass. Protocol versions 1 to 3 have only narrow values.

// MaxNumericDigits is the greatest number of digits of a numeric before the point, and also after
// it.
const MaxNumericDigits = 4000

// ErrNumericLimit is the error for a value that exceeds MaxNumericDigits.
var ErrNumericLimit = &Error{
	SQLState: StateOutOfRange,
	Msg: "value overflows numeric format: the limit is 4000 digits before the point and 4000 " +
		"after it",
	Fields: &ErrorFields{Hint: "Round the operands, or compute with double precision."},
}

// ErrWideNumeric is the error for a wide value on a network of protocol version 1, 2 or 3.
var ErrWideNumeric = &Error{
	SQLState: StateUnsupported,
	Msg:      "numeric NaN, infinity and values of more than 38 digits need protocol version 4",
}

// The Scale and the high word of Coef of a wide value. No narrow value has either, so a fast path
// that tests for 64 bits or for a known scale declines a wide value. The low word is a hash of the
// text, for Vec.HashInto.
const (
	WideScale    = 0xFF
	widePositive = 0x7000 << 48 // negated for a negative value
	wideZero     = 0x6000 << 48
)

// wideOverhead is what the handle of a wide value counts as, in bytes.
const wideOverhead = 64

var (
	numericNaN    = newWide("NaN")
	numericInf    = newWide("Infinity")
	numericNegInf = newWide("-Infinity")
)

// newWide makes a value of a text for which isWideText holds.
func newWide(text string) Decimal {
	hi := int64(widePositive)
	if text[0] == '-' {
		hi = -hi
	} else if text[0] == '0' && allZeros(text[2:]) {
		hi = wideZero
	}
	//weir:superlinear the hash is not that of a table, and the text is compared too
	hash := HashBytes(0, []byte(text))
	return Decimal{Coef: Int128{hi, hash}, Scale: WideScale, wide: unique.Make(text)}
}

func allZeros(s string) bool { return strings.Count(s, "0") == len(s) }

func allDigits(s string) bool { return s != "" && span(s, isDigit) == len(s) }

// NumericNaN returns NaN, which equals itself and is greater than every other numeric.
func NumericNaN() Decimal { return numericNaN }

// NumericInf returns Infinity, or -Infinity if sign is negative.
func NumericInf(sign int) Decimal {
	if sign < 0 {
		return numericNegInf
	}
	return numericInf
}

// IsWide reports whether d is wide, so that Coef and Scale do not describe it.
func (d Decimal) IsWide() bool { return d.wide != unique.Handle[string]{} }

// IsNaN reports whether d is NaN.
func (d Decimal) IsNaN() bool { return d.wide == numericNaN.wide }

// IsInf returns 1 for Infinity, -1 for -Infinity, and otherwise 0.
func (d Decimal) IsInf() int {
	switch d.wide {
	case numericInf.wide:
		return 1
	case numericNegInf.wide:
		return -1
	}
	return 0
}

// IsFinite reports whether d is neither NaN nor an infinity.
func (d Decimal) IsFinite() bool { return !d.IsWide() || !d.IsNaN() && d.IsInf() == 0 }

// DisplayScale returns the number of digits after the point, which is 0 unless d is finite.
func (d Decimal) DisplayScale() int {
	if !d.IsWide() {
		return int(d.Scale)
	}
	_, fraction, _ := strings.Cut(d.wide.Value(), ".")
	return len(fraction)
}

// WideBytes returns the memory that d takes in addition to its struct. That is also more than the
// length of the encoding of a wide value.
func (d Decimal) WideBytes() int {
	if !d.IsWide() {
		return 0
	}
	return wideOverhead + len(d.wide.Value())
}

// WideBytes returns the sum of Decimal.WideBytes over a column of any type. A column with a short
// modifier has none to count: its only wide value is NaN, which all columns share.
func (v *Vec) WideBytes() (n int) {
	if v.Type.Precision > 0 {
		return 0
	}
	for i := range v.Decs {
		if d := &v.Decs[i]; d.Scale == WideScale {
			n += d.WideBytes()
		}
	}
	return n
}

// VarBytes returns the size of the part of d that varies in length.
func (d *Datum) VarBytes() int { return len(d.S) + d.D.WideBytes() }

// coefficient returns the digits of a finite value without its sign, point and leading zeros.
func (d Decimal) coefficient() string {
	whole, fraction, _ := strings.Cut(strings.TrimPrefix(d.String(), "-"), ".")
	return strings.TrimLeft(whole+fraction, "0")
}

// exponent returns the E of a finite value 0.d1d2... * 10^E that is not zero.
func (d Decimal) exponent() int {
	if !d.IsWide() {
		return d.Coef.mag().wide().digits() - int(d.Scale)
	}
	whole, fraction, _ := strings.Cut(strings.TrimPrefix(d.wide.Value(), "-"), ".")
	if whole != "0" {
		return len(whole)
	}
	return len(strings.TrimLeft(fraction, "0")) - len(fraction)
}

// DecimalFromDigits returns digits * 10^-scale, negated if neg is set. digits are ASCII. The scale
// of the result is at least 0.
func DecimalFromDigits(neg bool, digits string, scale int) (Decimal, *Error) {
	digits = strings.TrimLeft(digits, "0")
	if digits == "" {
		neg, scale = false, max(scale, 0)
	}
	if scale > MaxNumericDigits || len(digits)-scale > MaxNumericDigits {
		return Decimal{}, ErrNumericLimit
	}
	if scale < 0 {
		digits, scale = digits+strings.Repeat("0", -scale), 0
	}
	if len(digits) <= MaxPrecision && scale <= MaxPrecision {
		m, _, _, _ := scanDigits(digits)
		return rawDecimal(neg, m, scale), nil
	}
	if len(digits) <= scale {
		digits = strings.Repeat("0", scale+1-len(digits)) + digits
	}
	sign, point, whole := "", "", len(digits)-scale
	if neg {
		sign = "-"
	}
	if scale > 0 {
		point = "."
	}
	return newWide(sign + digits[:whole] + point + digits[whole:]), nil
}

// DecimalFromBig returns coef * 10^-scale. The scale of the result is at least 0.
func DecimalFromBig(coef *big.Int, scale int) (Decimal, *Error) {
	const mostBits = 2 * MaxNumericDigits * 10 / 3
	switch {
	case coef.IsInt64() && scale >= 0 && scale <= MaxPrecision:
		return Decimal{Coef: Int128FromInt64(coef.Int64()), Scale: uint8(scale)}, nil
	case coef.BitLen() > mostBits:
		return Decimal{}, ErrNumericLimit
	}
	digits, neg := strings.CutPrefix(coef.Text(10), "-")
	return DecimalFromDigits(neg, digits, scale)
}

// BigInt returns the coefficient of a finite value at its DisplayScale.
func (d Decimal) BigInt() *big.Int {
	n := new(big.Int)
	if d.IsWide() {
		n.SetString(strings.Replace(d.wide.Value(), ".", "", 1), 10)
		return n
	}
	m := d.Coef.mag()
	n.SetUint64(m[1]).Lsh(n, 64).Or(n, new(big.Int).SetUint64(m[0]))
	if d.Coef.Hi < 0 {
		n.Neg(n)
	}
	return n
}

// ParseNumeric reads a numeric exactly, as PostgreSQL's numeric_in does.
func ParseNumeric(text string) (Decimal, *Error) {
	s := trimSpace(text)
	if strings.EqualFold(s, "nan") {
		return numericNaN, nil
	}
	s, neg := strings.CutPrefix(s, "-")
	if !neg {
		s = strings.TrimPrefix(s, "+")
	}
	if word := lowerASCII(s); word == "inf" || word == "infinity" {
		return NumericInf(1 - 2*boolInt(neg)), nil
	}
	whole, fraction := s[:span(s, isDigit)], ""
	rest, point := strings.CutPrefix(s[len(whole):], ".")
	if point {
		fraction = rest[:span(rest, isDigit)]
		rest = rest[len(fraction):]
	}
	exp, ok := 0, len(whole)+len(fraction) > 0
	if ok && rest != "" {
		exp, ok = scanExponent(rest)
	}
	switch {
	case !ok:
		return Decimal{}, syntaxError(Numeric, text)
	case exp == 0 && len(s) <= MaxPrecision:
		m, scale, _, _ := scanDigits(s)
		return rawDecimal(neg, m, scale), nil
	case exp == maxExponent || exp == -maxExponent:
		return Decimal{}, ErrNumericLimit
	}
	return DecimalFromDigits(neg, whole+fraction, len(fraction)-exp)
}

// measureText reports whether an unsigned text is the output form of a finite numeric, and whether
// that is narrow.
func measureText(text string) (valid, narrow bool) {
	whole, fraction, point := strings.Cut(text, ".")
	if !allDigits(whole) || whole[0] == '0' && len(whole) > 1 || point && !allDigits(fraction) ||
		len(whole) > MaxNumericDigits || len(fraction) > MaxNumericDigits {
		return false, false
	}
	return true, len(strings.TrimPrefix(whole, "0"))+len(fraction) <= MaxPrecision
}

// isWideText reports whether text is the output form of a finite wide value.
func isWideText(text string) bool {
	text, neg := strings.CutPrefix(text, "-")
	valid, narrow := measureText(text)
	return valid && !narrow && !(neg && text[0] == '0' && allZeros(text[2:]))
}

// appendWide appends WideScale, the length of the text as a varint, and the text.
func (d Decimal) appendWide(dst []byte) []byte {
	text := d.wide.Value()
	return append(binary.AppendUvarint(append(dst, WideScale), uint64(len(text))), text...)
}

// readWide is ReadDecimal for what appendWide makes.
func readWide[S string | []byte](b S) (d Decimal, n int) {
	head := elemReader{s: string(b[1:min(len(b), 3)])} // every length fits in two bytes
	from := 1 + len(head.s)
	size := int(head.uvarint())
	if from -= len(head.s); head.bad || size > len(b)-from {
		return Decimal{}, 0
	}
	switch text := string(b[from : from+size]); {
	case text == "NaN":
		d = numericNaN
	case text == "Infinity":
		d = numericInf
	case text == "-Infinity":
		d = numericNegInf
	case isWideText(text):
		d = newWide(text)
	default:
		return Decimal{}, 0
	}
	return d, from + size
}

// AppendWide appends the wide values among ds. It completes a private format that stores Coef and
// Scale as integers.
func AppendWide(dst []byte, ds []Decimal) []byte {
	for i := range ds {
		if ds[i].Scale == WideScale {
			dst = ds[i].appendWide(dst)
		}
	}
	return dst
}

// RestoreWide reads what AppendWide made into the values whose Scale is WideScale, and returns the
// rest of b.
func RestoreWide(b []byte, ds []Decimal) []byte {
	for i := range ds {
		if ds[i].Scale == WideScale {
			var n int
			ds[i], n = readWide(b)
			invariant.Check(n > 0, "malformed wide numeric")
			b = b[n:]
		}
	}
	return b
}

// rank orders -Infinity, negative values, zero, positive values, Infinity and NaN.
func (d Decimal) rank() int { return d.Sign() + d.IsInf() + 2*boolInt(d.IsNaN()) }

// cmpWide is Cmp if a value is wide.
func (d Decimal) cmpWide(e Decimal) int {
	if order := cmp.Compare(d.rank(), e.rank()); order != 0 || d == e || d.Sign() == 0 {
		return order
	}
	x, xs, _ := strings.Cut(d.String(), ".")
	y, ys, _ := strings.Cut(e.String(), ".")
	n := min(len(xs), len(ys))
	return d.Sign() * cmp.Or(cmp.Compare(len(x), len(y)), strings.Compare(x, y),
		strings.Compare(xs[:n], ys[:n]), boolInt(allZeros(ys[n:]))-boolInt(allZeros(xs[n:])))
}

// negWide is Neg for a wide value.
func (d Decimal) negWide() Decimal {
	switch text := d.wide.Value(); {
	case d.IsNaN() || d.Sign() == 0:
		return d
	case text[0] == '-':
		return newWide(text[1:])
	default:
		return newWide("-" + text)
	}
}

// HasWideNumeric reports whether d is or contains a number that protocol versions 1 to 3 cannot
// store.
func (d Datum) HasWideNumeric() bool {
	switch d.Kind {
	case Numeric:
		return d.D.IsWide()
	case JSONB:
		return hasLongNumber(d.S) && !roundTrips(d.S)
	case Record:
		return slices.ContainsFunc(RecordValues(d), Datum.HasWideNumeric)
	case Array:
		k := ArrayElem(d)
		if k != Numeric && k != JSONB && k != Record {
			return false
		}
		// The elements are not collected, since a few bytes can stand for very many NULLs.
		for r, _, _, _ := openArray(Of(k), d.S); r.s != "" && !r.bad; {
			if r.elem(k).HasWideNumeric() {
				return true
			}
		}
	}
	return false
}

// HasWideNumeric reports whether Datum.HasWideNumeric holds for any value of the column.
func (v *Vec) HasWideNumeric() bool {
	if v.Type.Kind == Numeric {
		for i := range v.Decs {
			if v.Decs[i].Scale == WideScale {
				return true
			}
		}
	} else if v.Type.HoldsNumbers() {
		for i := range v.Len() {
			if v.Datum(i).HasWideNumeric() {
				return true
			}
		}
	}
	return false
}

// hasLongNumber reports whether a text has more consecutive digits and points than MaxPrecision.
func hasLongNumber(text string) bool {
	run := 0
	for i := 0; i < len(text) && run <= MaxPrecision; i++ {
		if run++; text[i] != '.' && !isDigit(text[i]) {
			run = 0
		}
	}
	return run > MaxPrecision
}

// roundTrips reports whether protocol version 3 reads a jsonb as it is.
func roundTrips(doc string) bool {
	text, err := ParseExactJSON(doc)
	return err == nil && text == doc
}
