package decode

import (
	"encoding/json"
	"fmt"
	"strings"

	"weir/client/detect"
	"weir/edge/record"
	"weir/stream/value"
)

// maxNames is how many names of members are remembered: a sender may make up new ones for ever.
const maxNames = 1024

// members is a record that is a JSON object.
type members struct {
	columns map[string]int // by the name of a member, -1 for one that is passed over
	usual   []usual        // the members of the last records, by their place: most are alike
}

type usual struct {
	name   string
	column int
}

func newMembers(*Shape) fields { return &members{columns: map[string]int{}} }

func (f *members) fill(s *Shape, text string, row []value.Datum) error {
	if !s.clean {
		return &record.Bad{Reason: value.CheckText(text).Msg}
	}
	at := space(text, 0)
	if at == len(text) || text[at] != '{' {
		return errNoObject
	}
	at = space(text, at+1)
	for n := 0; at == len(text) || text[at] != '}' || n > 0; n++ {
		end := scanString(text, at)
		from := colon(text, at)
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
		if err := f.member(s, n, name, text[from:end], row); err != nil {
			return err
		}
		if at = space(text, end); at == len(text) || text[at] != ',' {
			break
		}
		at = space(text, at+1)
	}
	if at == len(text) || text[at] != '}' || space(text, at+1) != len(text) {
		return errNoObject
	}
	return nil
}

var errNoObject = &record.Bad{Reason: "the text is not a JSON object"}

// column returns the column for the n-th member, -1 to pass it over.
func (f *members) column(s *Shape, n int, name string) (int, error) {
	if n < len(f.usual) && f.usual[n].name == name {
		return f.usual[n].column, nil
	}
	c, known := f.columns[name]
	if !known {
		var err error
		if c, err = s.named(name); err != nil {
			return -1, err
		}
		name = strings.Clone(name)
		if len(f.columns) < maxNames {
			f.columns[name] = c
		}
	}
	if n == len(f.usual) && n < maxNames {
		f.usual = append(f.usual, usual{strings.Clone(name), c})
	}
	return c, nil
}

// member puts the n-th member into its column.
func (f *members) member(s *Shape, n int, name, raw string, row []value.Datum) error {
	c, err := f.column(s, n, name)
	if err != nil || c < 0 {
		return err
	}
	if s.filled[c] {
		return s.bad(c, "two members for one column")
	}
	t := s.schema.Types[c]
	switch {
	case raw == "null":
		s.filled[c] = true
		return nil
	case t.Kind == value.JSONB:
		s.filled[c] = true
		return s.parse(c, raw, row)
	case raw[0] == '"':
		text := raw[1 : len(raw)-1]
		if strings.IndexByte(text, '\\') >= 0 {
			if text, err = unquote(raw); err != nil {
				return err
			}
			s.clean = value.CheckText(text) == nil // an escape may stand for NUL
		}
		return s.set(c, text, row)
	case moment(t):
		return s.set(c, raw, row)
	case t.Kind == value.Array && raw[0] == '[':
		s.filled[c] = true
		d, err := array(s, raw, t.ElemType())
		if err != nil {
			return s.bad(c, err.Msg)
		}
		row[c] = d
		return nil
	}
	s.filled[c] = true
	if d, ok := quick(raw, t); ok {
		row[c] = d
		return nil
	}
	return s.parse(c, raw, row)
}

// array reads an array of JSON.
func array(s *Shape, raw string, elem value.Type) (value.Datum, *value.Error) {
	var parts []json.RawMessage
	if err := json.Unmarshal([]byte(raw), &parts); err != nil {
		return value.NullDatum, value.Errorf(value.StateBadText, "%v", err)
	}
	elems := make([]value.Datum, len(parts))
	for i, p := range parts {
		text := string(p)
		if text == "null" {
			continue
		}
		if text[0] == '"' && elem.Kind != value.JSONB {
			var err error
			if text, err = unquote(text); err != nil {
				return value.NullDatum, value.Errorf(value.StateBadText, "%v", err)
			}
		}
		d, wrong := detect.Parse(s.schema.Relation.Storage, text, elem)
		if wrong != nil {
			return d, wrong
		}
		elems[i] = d
	}
	return value.NewArray(elem, elems), nil
}

// unquote reads a string with escapes.
func unquote(raw string) (text string, err error) {
	if err := json.Unmarshal([]byte(raw), &text); err != nil {
		return "", &record.Bad{Reason: fmt.Sprintf("%.40s: %v", raw, err)}
	}
	// Half of a surrogate pair becomes U+FFFD.
	if strings.Contains(text, "\ufffd") && strings.Contains(strings.ToLower(raw), `\ud`) {
		return "", &record.Bad{
			Reason: fmt.Sprintf("%.40s has half of a surrogate pair, not a character", raw),
		}
	}
	return text, nil
}
