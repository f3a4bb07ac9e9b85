package value

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"weir/stream/texttype"
)

// Types as programs declare them: varchar(n) and char(n) are texts of limited length, json is a
// text that keeps its spelling, and times can have fewer digits. Such a type is its kind with a
// modifier in the two bytes that numeric has for precision and scale.
//
//	text   0 text; 1..MaxLength varchar(n); charBit varchar; charBit + n char(n); jsonText json;
//	       jsonText + n enum n, from MaxEnum on a type that is kept as text (spelled.go, varbit.go),
//	       or has a collation
//	times  0 all six digits; n + 1 of them for a precision of n
//
// A char(n) is kept without the blanks at its end, which mean nothing in PostgreSQL either: only
// who shows one fills it up (Padded).

// MaxLength is the greatest length of varchar and char that is kept: a text of more characters is
// longer than a row may be, or nearly so. Beyond it varchar is text.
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

// Enum returns the type of the enum that a catalog has under a number, from 1 to MaxEnum. Its
// values are its labels.
func Enum(n int) Type { return withModifier(Text, jsonText|n) }

// EnumNumber returns the number of an enum, 0 for other types.
func (t Type) EnumNumber() int {
	if t.Kind != Text || t.modifier() <= jsonText || t.modifier() > jsonText+MaxEnum {
		return 0
	}
	return t.modifier() &^ jsonText
}

// Rounded returns a type of times or intervals with a number of digits behind the seconds.
func Rounded(k Kind, digits int) Type {
	if digits >= 6 {
		return Of(k)
	}
	return withModifier(k, digits+1)
}

// Declared reports whether a value of the kind must be made to fit the type. Arrays are not
// declared, their elements are.
func (t Type) Declared() bool {
	switch t.Kind {
	case Text, Time, Timestamp, TimestampTZ, Interval:
		return t.Precision|t.Scale != 0
	}
	return false
}

// IsJSON reports whether t is json.
func (t Type) IsJSON() bool { return t.Kind == Text && t.modifier() == jsonText }

// Length returns the n of varchar(n) and of char(n), which is padded; 0 for other types.
func (t Type) Length() (n int, padded bool) {
	if t.Kind != Text || t.modifier() >= jsonText || t.modifier() == charBit {
		return 0, false
	}
	return t.modifier() &^ charBit, t.modifier()&charBit != 0
}

// Digits returns how many digits behind the seconds a type of times has.
func (t Type) Digits() int {
	if t.Declared() && t.Kind != Text {
		return t.modifier() - 1
	}
	return 6
}

// Loose is the type without a length or a number of digits: what a literal beside it may have.
func (t Type) Loose() Type {
	if t.Declared() && !t.Read() {
		return Of(t.Kind)
	}
	return t
}

// declaredName is what format_type writes, "" for types that are not declared.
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
	if s := t.Spelling(); s > 0 {
		if n := t.Bits(); n > 0 {
			return s.String() + "(" + strconv.Itoa(n) + ")"
		}
		return s.String()
	}
	if t.EnumNumber() > 0 || t.Collation() > 0 { // the name of an enum is known where its labels are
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
			}
		}
	}
	return t, t.declaredName() == name
}

// validModifier reports whether the modifier of a type that is declared means something.
func (t Type) validModifier() bool {
	if t.Kind != Text {
		return t.modifier() <= 6
	}
	if s := t.modifier() - jsonText - MaxEnum; s > 0 {
		return t.Spelling().Valid() || t.Collation() > 0
	}
	return true
}

// Fit makes a value of the kind fit a declared type. A text that is too long is 22001, but for
// blanks at its end, or cut if cut is set, as PostgreSQL casts; times are rounded.
func (t Type) Fit(d Datum, cut bool) (Datum, *Error) {
	switch {
	case !t.Declared() || d.IsNull() || t.EnumNumber() > 0 || t.Collation() > 0 || d.Infinite() != 0,
		t == UnboundedVarchar():
		return d, nil
	case t.Spelling() > 0:
		d, err := t.spelled(d)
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

func (t Type) fitText(d Datum, cut bool) (Datum, *Error) {
	n, padded := t.Length()
	if padded {
		d.S = strings.TrimRight(d.S, " ")
	}
	if len(d.S) <= n || utf8.RuneCountInString(d.S) <= n {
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

// roundedTo rounds half away from zero, as AdjustTimestampForTypmod of PostgreSQL's timestamp.c.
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

// Padded appends a text of type t with the blanks that char(n) shows.
func (t Type) Padded(dst, text []byte) []byte {
	dst = append(dst, text...)
	if n, padded := t.Length(); padded {
		for range n - utf8.RuneCount(text) {
			dst = append(dst, ' ')
		}
	}
	return dst
}
