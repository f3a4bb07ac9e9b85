package value

import "weir/stream/texttype"

// Spelled returns the Type of a text-backed type, whose values are stored as normalised text.
func Spelled(s texttype.Type) Type { return withModifier(Text, jsonText|MaxEnum+int(s)) }

// Spelling returns the text-backed type that t represents, or 0 if it is not one.
func (t Type) Spelling() texttype.Type {
	if t.Kind != Text || t.modifier() <= jsonText+MaxEnum || t.Collation() > 0 ||
		t.modifier() == anyChar {
		return 0
	}
	if t.Bits() > 0 {
		return texttype.Bits
	}
	return texttype.Type(t.modifier() - jsonText - MaxEnum)
}

// Read reports whether t is json or a text-backed type. Although stored as text, these are distinct
// types in PostgreSQL: a text becomes one only through a cast that parses it, and clients see the
// type.
func (t Type) Read() bool { return t.IsJSON() || t.Spelling() > 0 }

// normalize parses d as a value of the text-backed type t and returns its normalised text.
func (t Type) normalize(d Datum) (Datum, *Error) {
	if t.Spelling() == texttype.TimeTZ {
		micros, east, err := ParseTimeTZ(d.S)
		d.S = string(AppendTimeTZ(nil, micros, east))
		return d, err
	}
	text, ok := t.Spelling().Read(d.S, func(number string) (float64, string, bool) {
		f, err := Parse(number, Of(Float8))
		return f.F, Format(f), err == nil
	})
	if !ok {
		return NullDatum, Errorf(StateBadText, "invalid input syntax for type %s: %q", t, d.S)
	}
	d.S = text
	return d, nil
}
