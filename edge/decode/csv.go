package decode

import (
	"cmp"
	"fmt"
	"strings"

	"weir/edge/record"
	"weir/stream/value"
)

// csvFormat decodes CSV records. The fields are in the order of rule.Columns, or else in the
// relation's column order. A header line cannot define the order, because a source reads it only
// once and would not see it again after a restart.
type csvFormat struct {
	separator     byte
	names         []string
	columns       []int // column of each field, or -1 if the field is ignored
	text          []byte
	separatorText string // separator as a string
}

func newCSVFormat(s *Decoder) (format, error) {
	f := &csvFormat{separator: cmp.Or(s.rule.Separator, ','), names: s.rule.Columns}
	f.separatorText = string([]byte{f.separator})
	if f.names == nil {
		for i, c := range s.cols {
			if !s.isMetadata(i) {
				f.names = append(f.names, c.Name)
			}
		}
	}
	seen := map[int]bool{-1: false}
	for _, name := range f.names {
		c, err := s.columnForField(name)
		if err != nil {
			return nil, fmt.Errorf("frame %q: %w", s.rule, err)
		}
		if seen[c] {
			return nil, fmt.Errorf("frame %q: column %s appears twice", s.rule, name)
		}
		seen[c] = c >= 0
		f.columns = append(f.columns, c)
	}
	return f, nil
}

func (f *csvFormat) fill(s *Decoder, text string, row []value.Datum) error {
	rest, n := text, 0
	for more := true; more; n++ {
		var field string
		var quoted bool
		var err error
		if field, quoted, rest, more, err = f.nextField(rest); err != nil {
			return err
		}
		if n >= len(f.columns) {
			return &record.DecodeError{Reason: fmt.Sprintf("more than %d fields", len(f.columns))}
		}
		c := f.columns[n]
		if c < 0 {
			continue
		}
		if field == "" && !(s.schema.Types[c].Kind == value.Text && (quoted || s.cols[c].NotNull)) {
			s.filled[c] = true
			continue
		}
		if err := s.set(c, field, row); err != nil {
			if f.isHeader(text) {
				return record.ErrHeader
			}
			return err
		}
	}
	switch {
	case n < len(f.columns):
		return &record.DecodeError{Reason: fmt.Sprintf("%d fields, not %d", n, len(f.columns))}
	case f.isHeader(text):
		return record.ErrHeader
	}
	return nil
}

// isHeader reports whether the fields of a record are exactly the column names.
func (f *csvFormat) isHeader(text string) bool {
	text = strings.TrimPrefix(text, "\ufeff")
	if n := len(f.names[0]); !strings.HasPrefix(text, `"`) &&
		(len(text) < n || !strings.EqualFold(text[:n], f.names[0])) {
		return false
	}
	for i, name := range f.names {
		field, _, rest, more, err := f.nextField(text)
		if err != nil || more != (i < len(f.names)-1) || !strings.EqualFold(field, name) {
			return false
		}
		text = rest
	}
	return true
}

// nextField splits the first field off text.
func (f *csvFormat) nextField(text string) (field string, quoted bool, rest string, more bool,
	err error,
) {
	if !strings.HasPrefix(text, `"`) {
		field, rest, more = strings.Cut(text, f.separatorText)
		if strings.Contains(field, `"`) {
			err = &record.DecodeError{
				Reason: "a quote in an unquoted field: put the field in quotes and double the quote",
			}
		}
		return field, false, rest, more, err
	}
	text = text[1:]
	end := strings.IndexByte(text, '"')
	if end >= 0 && !strings.HasPrefix(text[end+1:], `"`) { // no doubled quotes, so no copy
		field, rest = text[:end], text[end+1:]
	} else {
		f.text = f.text[:0]
		for {
			if end < 0 {
				return "", true, "", false, &record.DecodeError{Reason: "a closing quote is missing"}
			}
			f.text, text = append(f.text, text[:end]...), text[end+1:]
			if !strings.HasPrefix(text, `"`) {
				break
			}
			f.text, text = append(f.text, '"'), text[1:]
			end = strings.IndexByte(text, '"')
		}
		field, rest = string(f.text), text
	}
	if rest == "" {
		return field, true, "", false, nil
	}
	if rest[0] != f.separator {
		return "", true, "", false, &record.DecodeError{
			Reason: "text after the closing quote of a field; double a quote inside a field",
		}
	}
	return field, true, rest[1:], true, nil
}
