package arrowipc

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"weir/stream/value"
)

// numberGetter is valueGetter for a column of integers, numerics or floats.
func numberGetter(a arrow.Array, t value.Type) getter {
	switch a := a.(type) {
	case *array.Int8:
		return fromIntegers(a.Value, t)
	case *array.Int16:
		return fromIntegers(a.Value, t)
	case *array.Int32:
		return fromIntegers(a.Value, t)
	case *array.Int64:
		return fromIntegers(a.Value, t)
	case *array.Uint8:
		return fromIntegers(a.Value, t)
	case *array.Uint16:
		return fromIntegers(a.Value, t)
	case *array.Uint32:
		return fromIntegers(a.Value, t)
	case *array.Uint64:
		return fromDecimals(func(i int) value.Int128 { return value.Int128{Lo: a.Value(i)} }, 0, t)
	case *array.Float16:
		return fromFloats(func(i int) float32 { return a.Value(i).Float32() }, 32, t)
	case *array.Float32:
		return fromFloats(a.Value, 32, t)
	case *array.Float64:
		return fromFloats(a.Value, 64, t)
	}
	if decimal, ok := a.DataType().(arrow.DecimalType); ok {
		return decimalGetter(a, decimal.GetScale(), t)
	}
	return nil
}

func decimalGetter(a arrow.Array, scale int32, t value.Type) getter {
	switch a := a.(type) {
	case *array.Decimal32:
		return fromDecimals(func(i int) value.Int128 {
			return value.Int128FromInt64(int64(a.Value(i)))
		}, scale, t)
	case *array.Decimal64:
		return fromDecimals(func(i int) value.Int128 {
			return value.Int128FromInt64(int64(a.Value(i)))
		}, scale, t)
	case *array.Decimal128:
		return fromDecimals(func(i int) value.Int128 {
			return value.Int128{Hi: a.Value(i).HighBits(), Lo: a.Value(i).LowBits()}
		}, scale, t)
	case *array.Decimal256:
		return func(i int) (value.Datum, *value.Error) {
			return parseScaled(a.Value(i).BigInt().String(), scale, t)
		}
	}
	return nil
}

func fromIntegers[T int8 | int16 | int32 | int64 | uint8 | uint16 | uint32](
	at func(int) T, t value.Type,
) getter {
	lo, hi := t.Kind.IntRange()
	return func(i int) (value.Datum, *value.Error) {
		x := int64(at(i))
		if t.Kind.IsInteger() && lo <= x && x <= hi {
			return value.NewInt(t.Kind, x), nil
		}
		return fitDecimal(value.DecimalFromInt64(x), t)
	}
}

func fromDecimals(at func(int) value.Int128, scale int32, t value.Type) getter {
	return func(i int) (value.Datum, *value.Error) {
		d := value.Decimal{Coef: at(i), Scale: uint8(scale)}
		if scale < 0 || scale > value.MaxPrecision || !d.Valid() {
			n := decimal128.New(d.Coef.Hi, d.Coef.Lo)
			return parseScaled(n.BigInt().String(), scale, t)
		}
		return fitDecimal(d, t)
	}
}

// parseScaled converts digits * 10^-scale, where either may be beyond the range of a numeric.
func parseScaled(digits string, scale int32, t value.Type) (value.Datum, *value.Error) {
	if digits == "0" {
		return fitDecimal(value.Decimal{}, t)
	}
	short := strings.TrimRight(digits, "0")
	return parseNumeric(fmt.Sprintf("%se%d", short, len(digits)-len(short)-int(scale)), t)
}

// fromFloats takes a float to mean the shortest decimal that identifies it, which is how programs
// print it. So 19.99 fits numeric(10,2) and real, but 0.1 + 0.2 fits neither.
func fromFloats[T float32 | float64](at func(int) T, bits int, t value.Type) getter {
	return func(i int) (value.Datum, *value.Error) {
		f := float64(at(i))
		switch {
		case t.Kind == value.Float8, t.Kind == value.Float4 && (f != f || holdsAsReal(f)):
			return value.NewFloat(t.Kind, f), nil
		case t.Kind == value.Float4:
			return value.NullDatum, inexact(strconv.FormatFloat(f, 'g', -1, bits), t)
		case f != f || math.IsInf(f, 0):
			return value.NullDatum, outOfRange(strconv.FormatFloat(f, 'g', -1, bits), t)
		case t.Kind.IsInteger() && f == math.Trunc(f) && math.Abs(f) < 1<<63:
			return fitDecimal(value.DecimalFromInt64(int64(f)), t)
		}
		return parseNumeric(strconv.FormatFloat(f, 'f', -1, bits), t)
	}
}

func holdsAsReal(f float64) bool {
	narrowed := float64(float32(f))
	if narrowed == f {
		return true
	}
	printed, _ := strconv.ParseFloat(strconv.FormatFloat(narrowed, 'g', -1, 32), 64)
	return printed == f
}

// parseNumeric converts the text of a decimal number to the number type t.
func parseNumeric(text string, t value.Type) (value.Datum, *value.Error) {
	d, fault := value.ParseNumeric(text)
	if fault != nil {
		return value.NullDatum, fault
	}
	return fitDecimal(d, t)
}

// fitDecimal converts d to the number type t.
func fitDecimal(d value.Decimal, t value.Type) (value.Datum, *value.Error) {
	switch t.Kind {
	case value.Numeric:
		d, fault := rescale(d, t)
		return value.NewDecimal(d), fault
	case value.Float4, value.Float8:
		f, bits := d.Float(), 64
		if t.Kind == value.Float4 {
			f, bits = d.Float32(), 32
		}
		for _, digits := range []int{-1, d.DisplayScale()} { // as it is printed, or as it is stored
			back, fault := value.ParseNumeric(strconv.FormatFloat(f, 'f', digits, bits))
			if fault == nil && back.Cmp(d) == 0 {
				return value.NewFloat(t.Kind, f), nil
			}
		}
		return value.NullDatum, inexact(d.String(), t)
	}
	whole := d.Trim()
	if whole.DisplayScale() > 0 {
		return value.NullDatum, inexact(d.String(), t)
	}
	x, ok := whole.Coef.Int64()
	if lo, hi := t.Kind.IntRange(); !ok || x < lo || x > hi {
		return value.NullDatum, outOfRange(d.String(), t)
	}
	return value.NewInt(t.Kind, x), nil
}

// rescale is Type.FitNumeric without rounding.
func rescale(d value.Decimal, t value.Type) (value.Decimal, *value.Error) {
	out, fault := t.FitNumeric(d)
	if fault == nil && (out == d || out.Cmp(d) == 0) {
		return out, nil
	}
	if fault != nil {
		return d, outOfRange(d.String(), t)
	}
	return d, inexact(d.String(), t)
}

func inexact(text string, t value.Type) *value.Error {
	state := value.StateOutOfRange
	if !t.Kind.IsNumber() {
		state = value.StateDatetimeOverflow
	}
	return value.Errorf(state, "%s would be rounded to fit type %s; round it first", text, t)
}

func outOfRange(text string, t value.Type) *value.Error {
	state := value.StateOutOfRange
	if !t.Kind.IsNumber() {
		state = value.StateDatetimeOverflow
	}
	return value.Errorf(state, "%s is out of range for type %s", text, t)
}
