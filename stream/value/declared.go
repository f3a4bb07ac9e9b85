package value

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"weir/stream/texttype"
)

// A declared type is a kind with a type modifier: varchar(n) and char(n) are texts of limited
// length, json is a text that is stored verbatim, and time types can have a reduced precision. The
// modifier occupies the two bytes that numeric uses for precision and scale:
//
//	text   0 text; 1..MaxLength varchar(n); charBit varchar; charBit + n char(n); jsonText json;
//	       jsonText + n enum n; above MaxEnum, a text-backed type (textbacked.go, varbit.go)
//	       or a collation, or anyChar
//	times  0 without a declared precision, which means six digits; n + 1 for a precision of n
//
// A char(n) is stored without trailing spaces, which are insignificant in PostgreSQL too. They are
// added only on output (see Type.Padded).

// MaxLength is the greatest length of varchar and char that a type records. A longer value would
// approach or exceed the row size limit, so a longer varchar is treated as text.
const MaxLength = 1<<14 - 1

const (
	charBit  = 1 << 14
	jsonText = 1 << 15
)

func (t Type) modifier() int { return int(t.Precision)<<8 | int(t.Scale) }

func withModifier(k Kind, m int) Type {
	return Type{Kind: k, Precision: uint8(m >> 8), Scale: uint8(m)}
}

// Varchar returns varchar(n), for n up to MaxLength.
func Varchar(n int) Type { return withModifier(Text, n) }

// UnboundedVarchar returns varchar without a length. It differs from text only in its name and in
// comparisons with char(n).
func UnboundedVarchar() Type { return withModifier(Text, charBit) }

// Char returns char(n), for n up to MaxLength.
func Char(n int) Type { return withModifier(Text, charBit|n) }

// JSONText returns the type json.
func JSONText() Type { return withModifier(Text, jsonText) }

// MaxEnum is the greatest number of an enum.
const MaxEnum = 1<<15 - 1 - 1<<8

// Enum returns the type of the enum with catalog number n, which is between 1 and MaxEnum. Its
// values are its labels.
func Enum(n int) Type { return withModifier(Text, jsonText|n) }

// EnumNumber returns the number of an enum type, or 0 for other types.
func (t Type) EnumNumber() int {
	if t.Kind != Text || t.modifier() <= jsonText || t.modifier() > jsonText+MaxEnum {
		return 0
	}
	return t.modifier() &^ jsonText
}

// Rounded returns a time or interval type with the given number of fractional digits of a second.
func Rounded(k Kind, digits int) Type {
	if digits >= 6 {
		return Of(k)
	}
	return withModifier(k, digits+1)
}

// SixDigits returns a time or interval type that is declared with the greatest precision. It
// differs from the type without a modifier only in its name.
func SixDigits(k Kind) Type { return withModifier(k, 6+1) }

// Declared reports whether t has a modifier to which values of its kind must be coerced. It is
// false for arrays, whose modifier applies to their elements.
func (t Type) Declared() bool {
	switch t.Kind {
	case Text, Time, Timestamp, TimestampTZ, Interval:
		return t.Precision|t.Scale != 0
	}
	return false
}

// IsJSON reports whether t is json.
func (t Type) IsJSON() bool { return t.Kind == Text && t.modifier() == jsonText }

// Length returns the n of varchar(n) or char(n), or 0 for other types. padded is true for char(n)
// and bpchar.
func (t Type) Length() (n int, padded bool) {
	if t.Kind == Text && t.modifier() == anyChar {
		return 0, true
	}
	if t.Kind != Text || t.modifier() >= jsonText || t.modifier() == charBit {
		return 0, false
	}
	return t.modifier() &^ charBit, t.modifier()&charBit != 0
}

// Digits returns the number of fractional digits of a second in a time or interval type.
func (t Type) Digits() int {
	if t.Declared() && t.Kind != Text {
		return t.modifier() - 1
	}
	return 6
}

// Loose returns t without its length or precision. This is the type given to a literal that is used
// together with a value of type t.
func (t Type) Loose() Type {
	if t.Declared() && !t.Read() {
		return Of(t.Kind)
	}
	return t
}

// declaredName returns the name that format_type prints, or "" if t is not a declared type.
func (t Type) declaredName() string {
	if !t.Declared() {
		return ""
	}
	if t.IsJSON() {
		return "json"
	}
	if t == UnboundedVarchar() {
		return "character varying"
	}
	if t == UnboundedChar() {
		return "bpchar"
	}
	if s := t.Spelling(); s > 0 {
		if n := t.Bits(); n > 0 {
			return s.String() + "(" + strconv.Itoa(n) + ")"
		}
		return s.String()
	}
	if t.EnumNumber() > 0 || t.Collation() > 0 { // only the catalog knows the name of an enum
		return "text"
	}
	if n, padded := t.Length(); n > 0 {
		if padded {
			return "character(" + strconv.Itoa(n) + ")"
		}
		return "character varying(" + strconv.Itoa(n) + ")"
	}
	name, rest, zoned := strings.Cut(sqlNames[t.Kind], " ")
	name += "(" + strconv.Itoa(t.Digits()) + ")"
	if zoned {
		name += " " + rest
	}
	return name
}

// DeclaredNamed is the inverse of String for declared types.
func DeclaredNamed(name string) (Type, bool) {
	if name == "json" {
		return JSONText(), true
	}
	if name == "character varying" {
		return UnboundedVarchar(), true
	}
	if name == "bpchar" {
		return UnboundedChar(), true
	}
	if s, ok := texttype.Named(name); ok {
		return Spelled(s), true
	}
	stem, rest, _ := strings.Cut(name, "(")
	mod, rest, ok := strings.Cut(rest, ")")
	n, err := strconv.Atoi(mod)
	if !ok || err != nil || n < 0 || n > MaxLength {
		return Type{}, false
	}
	t := Type{}
	switch stem {
	case "bit varying":
		t = VarBit(min(max(n, 1), MaxBits))
	case "character varying":
		t = Varchar(n)
	case "character":
		t = Char(n)
	default:
		for _, k := range []Kind{Time, Timestamp, TimestampTZ, Interval} {
			if sqlNames[k] == stem+rest && n < 6 {
				t = Rounded(k, n)
			} else if sqlNames[k] == stem+rest {
				t = SixDigits(k)
			}
		}
	}
	return t, t.declaredName() == name
}

// validModifier reports whether the modifier of a declared type is valid.
func (t Type) validModifier() bool {
	if t.Kind != Text {
		return t.Digits() <= 6
	}
	if s := t.modifier() - jsonText - MaxEnum; s > 0 {
		return t.Spelling().Valid() || t.Collation() > 0 || t == UnboundedChar()
	}
	return true
}

// Fit coerces a value to the declared type t. Times are rounded. A text that is too long is
// truncated if cut is set, as in an explicit cast in PostgreSQL, or if the excess consists of
// spaces. Otherwise it fails with SQLSTATE 22001.
func (t Type) Fit(d Datum, cut bool) (Datum, *Error) {
	switch {
	case !t.Declared() || d.IsNull() || t.EnumNumber() > 0 || t.Collation() > 0 || d.Infinite() != 0,
		t == UnboundedVarchar():
		return d, nil
	case t.Spelling() > 0:
		d, err := t.normalize(d)
		if err != nil {
			return d, err
		}
		return t.fitBits(d, cut)
	case t.IsJSON():
		if _, err := ParseWideJSON(d.S); err != nil {
			return NullDatum, Errorf(StateBadText, "invalid input syntax for type json")
		}
		return d, nil
	case t.Kind == Text:
		return t.fitText(d, cut)
	case t.Kind == Interval:
		d.V.Micros = roundedTo(d.V.Micros, t.Digits())
		return d, nil
	}
	d.I = roundedTo(d.I, t.Digits())
	if lo, hi := t.Kind.IntRange(); d.I < lo || d.I > hi {
		return NullDatum, Errorf("22008", "%s out of range", sqlNames[t.Kind])
	}
	return d, nil
}

// FitExact is like Fit, but rounds a timestamp that is halfway between two values away from the
// year 2000, which is PostgreSQL's epoch, instead of 1970.
func (t Type) FitExact(d Datum, cut bool) (Datum, *Error) {
	const year2000 = 10_957 * MicrosPerDay
	if (d.Kind == Timestamp || d.Kind == TimestampTZ) && t.Declared() && 0 <= d.I && d.I < year2000 {
		d.I = year2000 + roundedTo(d.I-year2000, t.Digits())
	}
	return t.Fit(d, cut)
}

func (t Type) fitText(d Datum, cut bool) (Datum, *Error) {
	n, padded := t.Length()
	if padded {
		d.S = strings.TrimRight(d.S, " ")
	}
	if t == UnboundedChar() || len(d.S) <= n || utf8.RuneCountInString(d.S) <= n {
		return d, nil
	}
	end := 0
	for range n {
		_, size := utf8.DecodeRuneInString(d.S[end:])
		end += size
	}
	if !cut && strings.TrimRight(d.S[end:], " ") != "" {
		return NullDatum, Errorf("22001", "value too long for type %s", t)
	}
	if d.S = d.S[:end]; padded {
		d.S = strings.TrimRight(d.S, " ")
	}
	return d, nil
}

// roundedTo rounds half away from zero, like AdjustTimestampForTypmod in PostgreSQL's timestamp.c.
func roundedTo(us int64, digits int) int64 {
	unit := int64(1)
	for range 6 - digits {
		unit *= 10
	}
	rest := us % unit
	us -= rest
	switch {
	case 2*rest >= unit:
		us += unit
	case 2*rest <= -unit && unit > 1:
		us -= unit
	}
	return us
}

// Padded appends text to dst, padding it with spaces if t is char(n).
func (t Type) Padded(dst, text []byte) []byte {
	dst = append(dst, text...)
	if n, padded := t.Length(); padded {
		for range n - utf8.RuneCount(text) {
			dst = append(dst, ' ')
		}
	}
	return dst
}
