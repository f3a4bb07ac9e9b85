package bind

import (
	"math"
	"strconv"
	"strings"

	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/value"
)

// floatDigits is the number of decimal digits that distinguishes any two double precision values.
const floatDigits = 17

// number binds a numeric literal that does not fit an integer. As in PostgreSQL it becomes a bigint
// or a numeric. Protocol versions 2 and 3 make values such as 1e40 and 1e-40 double precision.
func (b *binder) number(text string, at int) (scalar, error) {
	if i, err := strconv.ParseInt(text, 10, 64); err == nil {
		// Of this number, only the absolute value overflows an integer.
		if i == math.MinInt32 && !b.rules.Has(legacy.MinIntegerIsBigint) {
			return scalar{expr: expr.Const{D: value.NewInt4(int32(i)), T: int4Type}, at: at}, nil
		}
		return scalar{expr: expr.Const{D: value.NewInt8(i), T: Int8Type}, at: at}, nil
	}
	text = strings.ReplaceAll(text, "_", "")
	out := scalar{at: at}
	t := value.Of(value.Numeric)
	if b.rules.WideNumerics() {
		d, err := value.ParseLossless(text, t)
		if err != nil {
			return scalar{}, b.positioned(at, err)
		}
		if b.Pay(d.VarBytes()); d.D.Sign() != 0 {
			out.literal = text
		}
		out.expr = expr.Const{D: d, T: t}
		return out, nil
	}
	if !b.rules.Has(legacy.WideLiteralsRejected) {
		out.literal = text
		if digits, exact := numericDigits(text); !exact && digits <= floatDigits {
			t = value.Of(value.Float8)
		} else if digits == 0 && !b.rules.Has(legacy.NegativeZeroLiteral) {
			out.literal = "" // a numeric has no negative zero
		}
	}
	d, err := parseDatum(text, t)
	if err != nil {
		return scalar{}, b.positioned(at, err)
	}
	out.expr = expr.Const{D: d, T: t}
	return out, nil
}

// numericDigits returns the number of significant digits of a literal, and whether a numeric can
// represent it exactly.
func numericDigits(text string) (digits int, exact bool) {
	mantissa, exponent, scaled := strings.Cut(txt.ToLower(text), "e")
	whole, fraction, _ := strings.Cut(strings.TrimLeft(mantissa, "+-"), ".")
	all := strings.TrimLeft(whole+fraction, "0")
	kept := strings.TrimRight(all, "0")
	if kept == "" {
		return 0, true
	}
	last := len(all) - len(kept) - len(fraction) // the power of ten of the last digit
	if scaled {
		e, err := strconv.ParseInt(exponent, 10, 32)
		if err != nil {
			return len(kept), false
		}
		last += int(e)
	}
	return len(kept), last >= -value.MaxPrecision && len(kept)+max(last, 0) <= value.MaxPrecision
}
