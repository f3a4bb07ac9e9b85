package value

import (
	"strconv"
	"strings"
)

// MaxNumericPrecision is the greatest precision of numeric(p,s), and the greatest magnitude of its
// scale.
const MaxNumericPrecision = 1000

// wideModifier is a modifier of numeric whose values need not be narrow, or need not have its
// scale. Its zero value is none.
type wideModifier struct{ precision, scale int16 }

// wideKind marks the kind in the head of a type that has a wide modifier.
const wideKind = 0x80

var errFieldOverflow = &Error{SQLState: StateOutOfRange, Msg: "numeric field overflow"}

// NumericType returns numeric(precision, scale), or numeric if both are 0. Validate reports whether
// they are in range.
func NumericType(precision, scale int) Type {
	if 0 <= scale && scale <= precision && precision <= MaxPrecision {
		return Type{Kind: Numeric, Precision: uint8(precision), Scale: uint8(scale)}
	}
	clamp := func(n int) int16 { return int16(max(-1<<15, min(n, 1<<15-1))) }
	return Type{Kind: Numeric, wide: wideModifier{clamp(precision), clamp(scale)}}
}

// NumericModifier returns the precision and scale of a numeric or of an array of numerics. The
// precision is 0 if there is no modifier.
func (t Type) NumericModifier() (precision, scale int) {
	if t.HasWideModifier() {
		return int(t.wide.precision), int(t.wide.scale)
	}
	return int(t.Precision), int(t.Scale)
}

// HasWideModifier reports whether t has a modifier of numeric that Precision and Scale cannot hold.
func (t Type) HasWideModifier() bool { return t.wide != wideModifier{} }

// Unmodified returns t without its modifier.
func (t Type) Unmodified() Type { return Type{Kind: t.Kind, Elem: t.Elem, Fields: t.Fields} }

// HoldsNumbers reports whether t is numeric or jsonb, or an array or record that contains one.
func (t Type) HoldsNumbers() bool {
	if t.HoldsRows() {
		for f := range t.EachField() {
			if f.Type.HoldsNumbers() {
				return true
			}
		}
	}
	return t.Kind == Numeric || t.Elem == Numeric || t.Kind == JSONB || t.Elem == JSONB
}

func (t Type) validateWideModifier() *Error {
	switch p, s := t.NumericModifier(); {
	case t.Kind != Numeric:
		return Errorf(StateBadParameter, "type %s takes no modifier", t.Kind)
	case p < 1 || p > MaxNumericPrecision:
		return Errorf(StateBadParameter, "NUMERIC precision %d must be between 1 and %d", p,
			MaxNumericPrecision)
	case s < -MaxNumericPrecision || s > MaxNumericPrecision:
		return Errorf(StateBadParameter, "NUMERIC scale %d must be between %d and %d", s,
			-MaxNumericPrecision, MaxNumericPrecision)
	}
	return nil
}

// AppendHead appends the kind and the modifier, with which every encoding of a type begins.
func (t Type) AppendHead(dst []byte) []byte {
	if !t.HasWideModifier() {
		return append(dst, byte(t.Kind), t.Precision, t.Scale)
	}
	p, s := t.wide.precision, t.wide.scale
	return append(dst, wideKind|byte(t.Kind), byte(p>>8), byte(p), byte(s>>8), byte(s))
}

// ReadTypeHead reads what AppendHead makes. The kind of the result is invalid if a wide modifier is
// out of range or should be a short one.
func ReadTypeHead(next func() byte) Type { return ReadTypeModifier(next(), next) }

// ReadTypeModifier is ReadTypeHead after the first byte has been read.
func ReadTypeModifier(first byte, next func() byte) Type {
	kind := Kind(first)
	if kind != wideKind|Numeric && kind != wideKind|Array {
		return Type{Kind: kind, Precision: next(), Scale: next()}
	}
	word := func() int { return int(int8(next()))<<8 | int(next()) }
	t := NumericType(word(), word())
	if !t.HasWideModifier() || t.Validate() != nil {
		return Type{Kind: kind}
	}
	t.Kind = kind &^ wideKind
	return t
}

// FitNumeric applies the modifier of t: it rounds d to the scale, and fails if more digits than the
// precision remain. NaN fits every modifier, and an infinity none.
func (t Type) FitNumeric(d Decimal) (Decimal, *Error) {
	if t.HasWideModifier() {
		return d.fit(t.NumericModifier())
	}
	return d.Rescale(t.Precision, t.Scale)
}

func (d Decimal) fit(precision, scale int) (Decimal, *Error) {
	d, err := d.Round(scale)
	if err != nil || d.IsInf() != 0 || !d.IsNaN() && d.Sign() != 0 && d.exponent() > precision-scale {
		return Decimal{}, errFieldOverflow
	}
	return d, nil
}

// HoldsNumeric reports whether d is valid, and the modifier of t leaves it as it is.
func (t Type) HoldsNumeric(d Decimal) bool {
	if !d.Valid() {
		return false
	}
	p, s := t.NumericModifier()
	if p == 0 || d.IsNaN() {
		return true
	}
	if d.DisplayScale() != max(s, 0) { // so that a few bytes cannot cause a long result
		return false
	}
	e, err := t.FitNumeric(d)
	return err == nil && e == d
}

// ParseLossless is like ParseExact, but reads every numeric and every number in a jsonb exactly.
// Protocol version 4 uses it.
func ParseLossless(text string, t Type) (Datum, *Error) {
	if !t.HoldsNumbers() || t.Kind == Record && t.RowID() == 0 {
		return ParseExact(text, t)
	}
	if err := CheckText(text); err != nil {
		return NullDatum, err
	}
	switch t.Kind {
	case Array:
		return parseShaped(text, t, ParseLossless)
	case Record:
		return parseRecord(text, t, ParseLossless)
	case Numeric:
		return parseNumeric(text, t, ParseNumeric)
	}
	s, err := ParseLosslessJSON(text)
	if err != nil {
		return NullDatum, err
	}
	return Datum{Kind: JSONB, S: s}, nil
}

// ParseLossless is like the function ParseLossless under the settings s.
func (s Settings) ParseLossless(text string, t Type) (Datum, *Error) {
	switch {
	case t.InputAspects() == 0 && t.Kind != Time:
		return ParseLossless(text, t)
	case !t.HoldsRows():
		return s.Parse(text, t)
	}
	if err := CheckText(text); err != nil {
		return NullDatum, err
	}
	if t.Kind == Array {
		return parseShaped(text, t, s.ParseLossless)
	}
	return parseRecord(text, t, s.ParseLossless)
}

// Expansion estimates, from above, the digits that reading a text as a value of type t adds to its
// wide numerics: those of exponents, and those of a wide modifier.
func Expansion(text string, t Type) (n int) {
	if t.Kind > JSONB { // escapes and quotes can interrupt an element
		text = strings.ReplaceAll(strings.ReplaceAll(text, `\`, ""), `"`, "")
	}
	inWord := false // as in a hash, whose digits and letters only look like an exponent
	for i := range len(text) {
		if c := text[i]; lowerByte(c) != 'e' || inWord {
			inWord = isAlpha(c) || inWord && isDigit(c)
			continue
		}
		rest := strings.TrimPrefix(strings.TrimPrefix(text[i+1:], "+"), "-")
		digits := span(rest, isDigit)
		exp, _ := strconv.Atoi("0" + rest[:digits])
		if inWord = true; exp > MaxPrecision && (digits == len(rest) || !isAlpha(rest[digits])) {
			n += min(exp, MaxNumericDigits)
		}
	}
	return n + t.widestScale()*(1+strings.Count(text, ","))
}

// widestScale returns the greatest scale of a wide modifier in t.
func (t Type) widestScale() int {
	scale := max(0, int(t.wide.scale))
	for f := range t.EachField() {
		scale = max(scale, f.Type.widestScale())
	}
	return scale
}
