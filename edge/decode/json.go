package decode

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"weir/client/detect"
	"weir/edge/record"
	"weir/stream/value"
)

// maxNames limits the number of cached member names, because a sender can invent new ones
// indefinitely.
const maxNames = 1024

// jsonFormat decodes records that are JSON objects.
type jsonFormat struct {
	columns map[string]int // column by member name, or -1 if the member is ignored
	byIndex []cachedMember // members of earlier records by index; most records are alike
}

type cachedMember struct {
	name   string
	column int
}

func newJSONFormat(*Decoder) format { return &jsonFormat{columns: map[string]int{}} }

func (f *jsonFormat) fill(s *Decoder, text string, row []value.Datum) error {
	if !s.validText {
		return &record.DecodeError{Reason: value.CheckText(text).Msg}
	}
	at := skipSpace(text, 0)
	if at == len(text) || text[at] != '{' {
		return errNoObject
	}
	at = skipSpace(text, at+1)
	for n := 0; at == len(text) || text[at] != '}' || n > 0; n++ {
		end := scanString(text, at)
		from := skipName(text, at)
		if from < 0 {
			return errNoObject
		}
		name := text[at+1 : end-1]
		if strings.IndexByte(name, '\\') >= 0 {
			var err error
			if name, err = unquote(text[at:end]); err != nil {
				return err
			}
		}
		if end = scan(text, from, 1); end < 0 {
			return errNoObject
		}
		if err := f.setMember(s, n, name, text[from:end], row); err != nil {
			return err
		}
		if at = skipSpace(text, end); at == len(text) || text[at] != ',' {
			break
		}
		at = skipSpace(text, at+1)
	}
	if at == len(text) || text[at] != '}' || skipSpace(text, at+1) != len(text) {
		return errNoObject
	}
	return nil
}

var errNoObject = &record.DecodeError{Reason: "the text is not a JSON object"}

// column returns the column for the n-th member, or -1 if the member is ignored.
func (f *jsonFormat) column(s *Decoder, n int, name string) (int, error) {
	if n < len(f.byIndex) && f.byIndex[n].name == name {
		return f.byIndex[n].column, nil
	}
	c, known := f.columns[name]
	if !known {
		var err error
		if c, err = s.columnForField(name); err != nil && name != deletedField {
			return -1, err
		}
		name = strings.Clone(name)
		if len(f.columns) < maxNames {
			f.columns[name] = c
		}
	}
	if n == len(f.byIndex) && n < maxNames {
		f.byIndex = append(f.byIndex, cachedMember{strings.Clone(name), c})
	}
	return c, nil
}

// setMember stores the value of the n-th member in its column.
func (f *jsonFormat) setMember(s *Decoder, n int, name, raw string, row []value.Datum) error {
	c, err := f.column(s, n, name)
	if err != nil || c < 0 {
		return err
	}
	if s.filled[c] {
		return s.columnError(c, "two members for one column")
	}
	if s.isPlaceholderText(raw) {
		return s.keepUnchanged(c)
	}
	s.filled[c] = true
	t := s.schema.Types[c]
	switch {
	case raw == "null":
		return nil
	case t.Kind == value.JSONB:
		return s.parse(c, raw, row)
	case raw[0] == '"':
		text := raw[1 : len(raw)-1]
		if strings.IndexByte(text, '\\') >= 0 {
			if text, err = unquote(raw); err != nil {
				return err
			}
			s.validText = value.CheckText(text) == nil // an escape may encode NUL
		}
		return s.set(c, text, row)
	case isTimestamp(t):
		return s.set(c, raw, row)
	case t.Kind == value.Array && raw[0] == '[':
		d, rounded, err := parseArray(raw, t.ElemType(), 1)
		if err != nil {
			return s.columnError(c, err.Msg)
		}
		if row[c] = d; rounded {
			return s.noteRounding(c, raw, d)
		}
		return nil
	}
	if d, ok := parseFast(raw, t); ok {
		row[c] = d
		return nil
	}
	return s.parse(c, raw, row)
}

// parseArray converts a JSON array to an SQL array, and reports whether it rounded an element.
// Nested arrays are further dimensions, and dim is the number of this one.
func parseArray(raw string, elem value.Type, dim int) (
	_ value.Datum, rounded bool, _ *value.Error,
) {
	if dim > value.MaxDims {
		return value.NullDatum, false, errTooManyDims
	}
	var parts []json.RawMessage
	if err := json.Unmarshal([]byte(raw), &parts); err != nil {
		return value.NullDatum, false, value.Errorf(value.StateBadText, "%v", err)
	}
	elems := make([]value.Datum, len(parts))
	nested := len(parts) > 0 && parts[0][0] == '[' && !holdsJSON(elem)
	for i, p := range parts {
		text := string(p)
		if nested && text[0] == '[' {
			row, inRow, err := parseArray(text, elem, dim+1)
			if err != nil {
				return row, false, err
			}
			elems[i], rounded = row, rounded || inRow
			continue
		}
		if text == "null" {
			continue
		}
		if text[0] == '"' && elem.Kind != value.JSONB {
			var err error
			if text, err = unquote(text); err != nil {
				return value.NullDatum, false, value.Errorf(value.StateBadText, "%v", err)
			}
		}
		d, wrong := value.ParseLossless(text, elem)
		if wrong != nil {
			return d, false, wrong
		}
		elems[i], rounded = d, rounded || detect.Rounds(text, elem, d)
	}
	if nested {
		d, err := stackArrays(elem, elems)
		return d, rounded, err
	}
	return value.NewArray(elem, elems), rounded, nil
}

func holdsJSON(t value.Type) bool { return t.Kind == value.JSONB || t.IsJSON() }

var errTooManyDims = value.Errorf(value.StateBadText, "an array can have at most %d dimensions",
	value.MaxDims)

// stackArrays returns the array whose first dimension consists of rows.
func stackArrays(elem value.Type, rows []value.Datum) (value.Datum, *value.Error) {
	var dims []value.Dim
	var elems []value.Datum
	for i, row := range rows {
		if row.Kind != value.Array || i > 0 && !slices.Equal(dims, value.ArrayDims(row)) {
			return value.NullDatum, value.Errorf(value.StateBadText,
				"the nested arrays differ in shape: use a jsonb column")
		}
		dims, elems = value.ArrayDims(row), append(elems, value.ArrayElems(row)...)
	}
	if len(dims) == value.MaxDims {
		return value.NullDatum, errTooManyDims
	}
	dims = slices.Insert(dims, 0, value.Dim{Len: len(rows), Lower: 1})
	return value.NewShapedArray(elem, dims, elems), nil
}

// unquote decodes a JSON string that contains escapes.
func unquote(raw string) (text string, err error) {
	if err := json.Unmarshal([]byte(raw), &text); err != nil {
		return "", &record.DecodeError{Reason: fmt.Sprintf("%.40s: %v", raw, err)}
	}
	// encoding/json silently replaces an unpaired surrogate with U+FFFD.
	if strings.Contains(text, "\ufffd") && strings.Contains(strings.ToLower(raw), `\ud`) {
		return "", &record.DecodeError{
			Reason: fmt.Sprintf("%.40s has half of a surrogate pair, not a character", raw),
		}
	}
	return text, nil
}
