package value

import "strings"

// Since protocol version 3 the numbers of a jsonb keep their trailing zeros. They do not count in
// comparisons and keys, so equal documents can have different texts.

// ParseExact is ParseWide, but the numbers of a jsonb keep their trailing zeros.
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

// HoldsJSONB reports whether t is jsonb, or an array or a record with jsonb in it.
func (t Type) HoldsJSONB() bool {
	if t.Kind == Record {
		for f := range t.EachField() {
			if f.Type.HoldsJSONB() {
				return true
			}
		}
	}
	return t.Kind == JSONB || t.Elem == JSONB
}

// HasScaledJSON reports whether d has a jsonb in it with a number that has trailing zeros.
func (d Datum) HasScaledJSON() bool {
	var parts []Datum
	switch {
	case d.Kind == JSONB:
		return strings.IndexByte(d.S, '.') >= 0 && hasTrailingZero(d.S)
	case d.Kind == Record:
		parts = RecordValues(d)
	case d.Kind == Array && ArrayElem(d) == JSONB:
		parts = ArrayElems(d)
	}
	for _, p := range parts {
		if p.HasScaledJSON() {
			return true
		}
	}
	return false
}

// HasScaledJSON reports whether one of the values has such a number.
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

// HasScaledJSONAt reports whether value i has such a number.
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

// TrimJSON returns a jsonb, or an array of jsonb, as versions 1 and 2 store it: without trailing
// zeros. It returns other values as they are.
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
		d = NewShapedArray(Of(JSONB), ArrayDims(d), elems)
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
