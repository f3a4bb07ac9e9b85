package value

import (
	"bytes"
	"iter"
	"math"
	"strings"
)

// jsonSpace lists the white space characters of JSON.
//
// A value of type json is a text that has been validated as JSON. The functions in this file split
// and assemble such values without changing the text of their parts.

const jsonSpace = " \t\n\r"

// TrimJSONSpace removes the white space around JSON text.
func TrimJSONSpace(doc string) string { return strings.Trim(doc, jsonSpace) }

// JSONParts iterates over the keys and values of an object, or the elements of an array, in textual
// order and including duplicates. Keys are still quoted, and are empty for array elements. doc must
// be valid JSON without surrounding white space. A scalar has no parts.
func JSONParts(doc string) iter.Seq2[string, string] {
	return func(yield func(key, text string) bool) {
		if !enclosed(doc, '{', '}') && !enclosed(doc, '[', ']') {
			return
		}
		for rest := TrimJSONSpace(doc[1 : len(doc)-1]); rest != ""; {
			var key, text string
			if doc[0] == '{' {
				key, rest = cutJSON(rest, ':')
			}
			if text, rest = cutJSON(rest, ','); !yield(key, text) {
				return
			}
		}
	}
}

func enclosed(s string, first, last byte) bool {
	return len(s) >= 2 && s[0] == first && s[len(s)-1] == last
}

// CheckJSONDepth returns an error if a document is nested deeper than MaxJSONDepth.
func CheckJSONDepth(doc []byte) *Error {
	depth := 0
	for i := 0; i < len(doc); i++ {
		switch doc[i] {
		case '"':
			i = stringEnd(doc, i)
		case '}', ']':
			depth--
		case '{', '[':
			if depth++; depth > MaxJSONDepth {
				return Errorf(StateTooDeep, "json nests deeper than %d", MaxJSONDepth)
			}
		}
	}
	return nil
}

// stringEnd returns the offset of the closing quote of the string whose opening quote is at offset
// i.
func stringEnd[S string | []byte](doc S, i int) int {
	for i++; i < len(doc) && doc[i] != '"'; i++ {
		if doc[i] == '\\' {
			i++
		}
	}
	return i
}

// cutJSON splits s at the first separator that is outside any string, array or object.
func cutJSON(s string, separator byte) (before, after string) {
	depth := 0
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c == '"':
			i = stringEnd(s, i)
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		case c == separator && depth == 0:
			return TrimJSONSpace(s[:i]), s[i+1:]
		}
	}
	return TrimJSONSpace(s), ""
}

// UnquoteJSON returns the contents of a valid JSON string.
func UnquoteJSON(quoted string) string {
	if enclosed(quoted, '"', '"') && strings.IndexByte(quoted, '\\') < 0 {
		return quoted[1 : len(quoted)-1]
	}
	if s, err := (&jsonParser{in: quoted}).string(); err == nil {
		return s
	}
	return ""
}

// AppendQuotedJSON appends s as a JSON string.
func AppendQuotedJSON(dst []byte, s string) []byte { return appendJSONString(dst, s) }

// AppendJSON appends the output of PostgreSQL's to_json for a value of type t.
func AppendJSON(dst []byte, t Type, d Datum) []byte { return AppendJSONWith(dst, t, d, ",") }

// AppendJSONWith is like AppendJSON, but puts separator between the top-level elements.
func AppendJSONWith(dst []byte, t Type, d Datum, separator string) []byte {
	switch d.Kind {
	case Null:
		return append(dst, "null"...)
	case Bool:
		if d.Bool() {
			return append(dst, "true"...)
		}
		return append(dst, "false"...)
	case Int2, Int4, Int8, Numeric, JSONB:
		if d.D.IsFinite() {
			return AppendText(dst, d)
		}
	case Float4, Float8:
		if d.F == d.F && !math.IsInf(d.F, 0) {
			return AppendText(dst, d)
		}
	case Text:
		if t.IsJSON() {
			return append(dst, d.S...)
		}
		if _, padded := t.Length(); padded {
			d.S = string(t.Padded(nil, []byte(d.S)))
		}
		return appendJSONString(dst, d.S)
	case Timestamp, TimestampTZ:
		iso := bytes.Replace(AppendText(nil, d), []byte(" "), []byte("T"), 1)
		return appendJSONString(dst, strings.Replace(string(iso), "+00", "+00:00", 1))
	case Array:
		return appendJSONLevel(dst, t.ElemType(), ArrayDims(d), ArrayElems(d), separator)
	case Record:
		return appendJSONRecord(dst, t, RecordValues(d), separator)
	}
	return appendJSONString(dst, Format(d))
}

func appendJSONLevel(dst []byte, elem Type, dims []Dim, elems []Datum, separator string) []byte {
	dst = append(dst, '[')
	for at := 0; at < len(elems); {
		if at > 0 {
			dst = append(dst, separator...)
		}
		if len(dims) < 2 {
			dst, at = AppendJSON(dst, elem, elems[at]), at+1
			continue
		}
		end := at + len(elems)/dims[0].Len
		dst, at = appendJSONLevel(dst, elem, dims[1:], elems[at:end], ","), end
	}
	return append(dst, ']')
}

func appendJSONRecord(dst []byte, t Type, values []Datum, separator string) []byte {
	dst = append(dst, '{')
	for i, f := range t.RecordFields() {
		if i > 0 {
			dst = append(dst, separator...)
		}
		dst = AppendJSON(append(appendJSONString(dst, f.Name), ':'), f.Type, values[i])
	}
	return append(dst, '}')
}

var errJSONKey = Errorf(StateBadParameter,
	"key value must be scalar, not array, composite, or json")

// AppendJSONKey appends a non-NULL value as an object key.
func AppendJSONKey(dst []byte, t Type, d Datum) ([]byte, *Error) {
	if t.IsJSON() || d.Kind == JSONB || d.Kind == Array || d.Kind == Record {
		return nil, errJSONKey
	}
	key := AppendJSON(nil, t, d)
	if key[0] == '"' {
		return append(dst, key...), nil
	}
	return append(append(append(dst, '"'), key...), '"'), nil
}
