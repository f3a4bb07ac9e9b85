package decode

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"weir/edge/record"
	"weir/stream/value"
)

// text is a record in one column, as it is.
type text struct{ column int }

func newText(s *Shape) (fields, error) {
	var free []string
	f := text{}
	for i, c := range s.cols {
		if !s.given(i) && i != s.time {
			f.column, free = i, append(free, c.Name)
		}
	}
	if len(free) == 1 {
		return f, nil
	}
	return nil, fmt.Errorf("a frame of text fills one column, but %s has %d (%s): use match = "+
		"'(?P<COLUMN>...)' with a group for each, or a frame of json or csv", s.schema.Relation.Name,
		len(free), strings.Join(free, ", "))
}

func (f text) fill(s *Shape, text string, row []value.Datum) error {
	if s.schema.Types[f.column].Kind != value.Bytea {
		return s.set(f.column, text, row)
	}
	s.filled[f.column] = true
	row[f.column] = value.Datum{Kind: value.Bytea, S: text}
	return nil
}

// pattern finds the columns by the groups of a regular expression.
type pattern struct {
	re      *regexp.Regexp
	columns []int // per group, -1 for none
}

func newPattern(s *Shape, match string) (fields, error) {
	re, err := regexp.Compile(match)
	if err != nil {
		return nil, fmt.Errorf("match: %w", err)
	}
	f := &pattern{re: re, columns: make([]int, re.NumSubexp()+1)}
	named := false
	for i, name := range re.SubexpNames() {
		f.columns[i] = -1
		if name == "" {
			continue
		}
		named = true
		if f.columns[i], err = s.named(name); err != nil {
			return nil, errors.New("match: group " + err.Error())
		}
	}
	if !named {
		return nil, errors.New("match names no column: write a group such as (?P<kg>[0-9.]+)")
	}
	return f, nil
}

func (f *pattern) fill(s *Shape, text string, row []value.Datum) error {
	at := f.re.FindStringSubmatchIndex(text)
	if at == nil {
		return &record.Bad{Reason: "the text is not what match describes"}
	}
	for i, c := range f.columns {
		if c < 0 {
			continue
		}
		if at[2*i] < 0 { // a group that took no part is NULL
			s.filled[c] = true
			continue
		}
		if err := s.set(c, text[at[2*i]:at[2*i+1]], row); err != nil {
			return err
		}
	}
	return nil
}
