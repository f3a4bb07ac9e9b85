package value

import "strings"

// From protocol version 3 on, jsonb numbers keep their trailing zeros. Comparisons and keys ignore
// these zeros, so equal documents can have different texts.

// ParseExact is like ParseWide, but preserves the trailing zeros of jsonb numbers.
func ParseExact(text string, t Type) (Datum, *Error) {
	if !t.HoldsJSONB() {
		return ParseWide(text, t)
	}
	if err := CheckText(text); err != nil {
		return NullDatum, err
	}
	if t.Kind == Array {
		return parseShaped(text, t, ParseExact)
	}
	if t.Kind == Record {
		return Parse(text, t)
	}
	s, err := ParseExactJSON(text)
	if err != nil {
		return NullDatum, err
	}
	return Datum{Kind: JSONB, S: s}, nil
}

// HoldsJSONB reports whether t is jsonb, or an array or record that contains jsonb.
func (t Type) HoldsJSONB() bool {
	if t.HoldsRows() {
		for f := range t.EachField() {
			if f.Type.HoldsJSONB() {
				return true
			}
		}
	}
	return t.Kind == JSONB || t.Elem == JSONB
}

// HasScaledJSON reports whether d contains a jsonb number with trailing zeros.
func (d Datum) HasScaledJSON() bool {
	var parts []Datum
	switch {
	case d.Kind == JSONB:
		return strings.IndexByte(d.S, '.') >= 0 && hasTrailingZero(d.S)
	case d.Kind == Record:
		parts = RecordValues(d)
	case d.Kind == Array && (ArrayElem(d) == JSONB || ArrayElem(d) == Record):
		parts = ArrayElems(d)
	}
	for _, p := range parts {
		if p.HasScaledJSON() {
			return true
		}
	}
	return false
}

// HasScaledJSON reports whether any value in v contains a jsonb number with trailing zeros.
func (v *Vec) HasScaledJSON() bool {
	if !v.Type.HoldsJSONB() {
		return false
	}
	for i := range v.Len() {
		if v.HasScaledJSONAt(i) {
			return true
		}
	}
	return false
}

// HasScaledJSONAt reports whether value i contains a jsonb number with trailing zeros.
func (v *Vec) HasScaledJSONAt(i int) bool {
	if v.Type.Kind == JSONB {
		return hasTrailingZero(v.Text(i))
	}
	return v.Type.HoldsJSONB() && v.Datum(i).HasScaledJSON()
}

func hasTrailingZero[S string | []byte](doc S) bool {
	for i := 0; i < len(doc); i++ {
		switch doc[i] {
		case '"':
			i = stringEnd(doc, i)
		case '.':
			for i+1 < len(doc) && doc[i+1] >= '0' && doc[i+1] <= '9' {
				i++
			}
			if doc[i] == '0' {
				return true
			}
		}
	}
	return false
}

// TrimJSON removes trailing zeros from the numbers in a jsonb value or an array of jsonb, which is
// how protocol versions 1 and 2 store them. It returns other values unchanged.
func (d Datum) TrimJSON() Datum {
	switch {
	case d.Kind == Record || !d.HasScaledJSON():
	case d.Kind == JSONB:
		d.S, _ = ParseWideJSON(d.S) // a jsonb always parses
	default:
		elems := ArrayElems(d)
		for i, e := range elems {
			elems[i] = e.TrimJSON()
		}
		d = NewShapedArray(Of(ArrayElem(d)), ArrayDims(d), elems)
	}
	return d
}

// TrimJSON applies Datum.TrimJSON to each value. It returns v itself if nothing changes.
func (v *Vec) TrimJSON() *Vec {
	if !v.HasScaledJSON() {
		return v
	}
	out := NewVec(v.Type, v.Len())
	for i := range v.Len() {
		out.AppendDatum(v.Datum(i).TrimJSON())
	}
	return out
}
