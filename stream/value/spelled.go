package value

import "weir/stream/texttype"

// Spelled returns the type of texts that are written in one way only.
func Spelled(s texttype.Type) Type { return withModifier(Text, jsonText|MaxEnum+int(s)) }

// Spelling returns how the texts of a type are written, 0 for other types.
func (t Type) Spelling() texttype.Type {
	if t.Kind != Text || t.modifier() <= jsonText+MaxEnum || t.Collation() > 0 {
		return 0
	}
	if t.Bits() > 0 {
		return texttype.Bits
	}
	return texttype.Type(t.modifier() - jsonText - MaxEnum)
}

// Read reports whether a type reads its values from text: in PostgreSQL a text is none of them
// before it is cast, and the type is known to clients.
func (t Type) Read() bool { return t.IsJSON() || t.Spelling() > 0 }

// spelled writes a text as its type does.
func (t Type) spelled(d Datum) (Datum, *Error) {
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
