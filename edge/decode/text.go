package decode

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"weir/edge/record"
	"weir/stream/value"
)

// textFormat stores the entire record in one column.
type textFormat struct{ column int }

func newTextFormat(s *Decoder) (format, error) {
	var free []string
	f := textFormat{}
	for _, i := range s.freeColumns() {
		f.column, free = i, append(free, s.cols[i].Name)
	}
	if len(free) == 1 {
		return f, nil
	}
	return nil, fmt.Errorf("a frame of text fills one column, but %s has %d (%s): use match = "+
		"'(?P<COLUMN>...)' with a group for each, or a frame of json or csv", s.schema.Relation.Name,
		len(free), strings.Join(free, ", "))
}

func (f textFormat) fill(s *Decoder, text string, row []value.Datum) error {
	if s.schema.Types[f.column].Kind != value.Bytea {
		return s.set(f.column, text, row)
	}
	s.filled[f.column] = true
	row[f.column] = value.Datum{Kind: value.Bytea, S: text}
	return nil
}

// patternFormat fills columns from the named groups of a regular expression.
type patternFormat struct {
	re      *regexp.Regexp
	columns []int // column of each group, or -1 for none
}

func newPatternFormat(s *Decoder, match string) (format, error) {
	re, err := regexp.Compile(match)
	if err != nil {
		return nil, fmt.Errorf("match: %w", err)
	}
	f := &patternFormat{re: re, columns: make([]int, re.NumSubexp()+1)}
	named := false
	for i, name := range re.SubexpNames() {
		f.columns[i] = -1
		if name == "" {
			continue
		}
		named = true
		if f.columns[i], err = s.columnForField(name); err != nil {
			return nil, errors.New("match: group " + err.Error())
		}
	}
	if !named {
		return nil, errors.New("match names no column: write a group such as (?P<kg>[0-9.]+)")
	}
	return f, nil
}

func (f *patternFormat) fill(s *Decoder, text string, row []value.Datum) error {
	at := f.re.FindStringSubmatchIndex(text)
	if at == nil {
		return &record.DecodeError{Reason: "the text does not match the regular expression in match"}
	}
	for i, c := range f.columns {
		if c < 0 {
			continue
		}
		if at[2*i] < 0 { // an unmatched optional group yields NULL
			s.filled[c] = true
			continue
		}
		if err := s.set(c, text[at[2*i]:at[2*i+1]], row); err != nil {
			return err
		}
	}
	return nil
}
