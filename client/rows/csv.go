package rows

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"weir/client/detect"
	"weir/stream/value"
)

// Records is a source of records: a *detect.Records, or the rows of a workbook or Parquet file.
type Records interface {
	Next() ([]detect.Field, error)
	Line() int
	End() int64
	Raw() string
	More(live bool)
}

// CSV converts records to rows. The header has already been read.
type CSV struct {
	Records
	Schema     *Schema
	Layout     *detect.Layout
	Parser     *detect.Parser  // nil if all values are in SQL syntax
	Options    *detect.Options // how to treat NULL markers and blank rows
	Transcoded bool            // converted from another encoding, so U+FFFD marks invalid bytes
	// Typed is set for a workbook or Parquet file, in which only quoted fields are strings. The
	// others are SQL literals, to which no date order or decimal mark applies.
	Typed    bool
	Skip     int  // number of records to leave out before the first row
	Round    bool // accept values that their columns round
	Defaults Defaults

	plain *detect.Parser
}

// NewCSV returns a Source for a CSV file whose first line names the columns, in any order. A column
// that is missing from the file is NULL. An empty field is NULL too, except in a text column, where
// it is the empty string if it is quoted or the column is NOT NULL.
func NewCSV(in io.Reader, schema *Schema, options ...Option) (Source, error) {
	s := &CSV{
		Records: detect.NewRecords(detect.SkipBOM(in), ','), Schema: schema,
		Options: &detect.Options{EmptyRows: "null"}, Round: slices.Contains(options, Round),
	}
	header, err := s.Records.Next()
	if errors.Is(err, io.EOF) {
		return nil, &InputError{Line: 1, Reason: "the file has no header with column names"}
	}
	if err != nil {
		return nil, s.recordError(err)
	}
	if err := s.readHeader(header); err != nil {
		return nil, err
	}
	return source{s}, nil
}

// readHeader maps the fields of the header to columns.
func (s *CSV) readHeader(header []detect.Field) error {
	s.Layout = &detect.Layout{Fields: make([]int, len(s.Schema.Types)), Width: len(header)}
	field := s.Layout.Fields
	for i := range field {
		field[i] = -1
	}
	for f, name := range header {
		c := s.Schema.Column(name.Text)
		switch {
		case c < 0:
			return &InputError{
				Line: 1, Column: name.Text,
				Reason: fmt.Sprintf("%s has no such column", s.Schema.Relation.Name),
			}
		case field[c] >= 0:
			return &InputError{Line: 1, Column: name.Text, Reason: "duplicate column name"}
		}
		field[c] = f
	}
	for i, f := range field {
		if c := s.Schema.Relation.Columns[i]; f < 0 && c.NotNull {
			return &InputError{
				Line: 1, Column: c.Name,
				Reason: "missing from the header, but the column is NOT NULL",
			}
		}
	}
	return nil
}

// Record returns the next record that represents a row. An empty line counts as a row only if the
// file has a single column.
func (s *CSV) Record() ([]detect.Field, error) {
	for {
		record, err := s.Records.Next()
		if s.Skip > 0 && errors.As(err, new(*detect.RecordError)) {
			s.Skip--
			continue
		}
		if err != nil {
			return nil, s.recordError(err)
		}
		if s.Layout.Width > 1 && len(record) == 1 && !record[0].Quoted &&
			strings.TrimSpace(record[0].Text) == "" {
			continue
		}
		if s.Skip > 0 {
			s.Skip--
			continue
		}
		if s.Layout.Width > 1 && !s.Layout.Declared && s.Raw() == s.Layout.Header {
			return nil, s.inputError("", "the header is repeated: remove it, or use --bad aside")
		}
		for s.Typed && len(record) < s.Layout.Width { // empty cells at the end of a row
			record = append(record, detect.Field{})
		}
		if reason := s.Layout.CheckWidth(record); reason != "" {
			return nil, s.inputError("", reason)
		}
		if s.Options.EmptyRows == "null" || s.Layout.Width == 1 || !empty(record) {
			return record, nil
		}
		if s.Options.EmptyRows == "" && !s.Schema.HasNotNull() && !s.Typed {
			bad := s.inputError("", "the line has only separators: use "+
				"--empty-rows skip, or --empty-rows null to load a row of NULLs")
			bad.Blank = true
			return nil, bad
		}
	}
}

func empty(record []detect.Field) bool {
	return !slices.ContainsFunc(record, func(f detect.Field) bool { return f.Text != "" || f.Quoted })
}

// SkipRow implements Reader.
func (s *CSV) SkipRow() error {
	_, err := s.Record()
	return err
}

// Next implements Reader.
func (s *CSV) Next(cols []*value.Vec) error {
	record, err := s.Record()
	if err != nil {
		return err
	}
	if s.plain == nil {
		if s.plain = s.Parser; s.plain == nil {
			s.plain = detect.NewParser(detect.Options{})
		}
	}
	before := cols[0].Len()
	for i, f := range s.Layout.Fields {
		var field detect.Field
		if f >= 0 {
			field = record[f]
		} else if s.Defaults.has(i) {
			truncate(cols, before)
			return s.inputError(s.Schema.Relation.Columns[i].Name, missingDefault)
		}
		if field.Text != "" && !s.Transcoded && !slices.Contains(s.Options.Null, field.Text) &&
			!(s.Typed && field.Text[0] == '#') &&
			s.plain.Append(cols[i], field.Text) {
			continue
		}
		d, err := s.datum(i, field)
		if err != nil {
			truncate(cols, before)
			return err
		}
		cols[i].AppendDatum(d)
	}
	return nil
}

// datum parses the field of column i.
func (s *CSV) datum(i int, field detect.Field) (value.Datum, error) {
	t, def := s.Schema.Types[i], s.Schema.Relation.Columns[i]
	if isBlank(field.Text, t) {
		field.Text = ""
	}
	if field.Text == "" && !(t.Kind == value.Text && (def.NotNull && !s.Typed || field.Quoted)) {
		if def.NotNull {
			return value.NullDatum, s.inputError(def.Name,
				"an empty field means NULL, but the column is NOT NULL")
		}
		return value.NullDatum, nil
	}
	isText := field.Quoted && !s.Typed && t.Kind == value.Text
	if !isText && !def.NotNull && isNullText(s.Options.Null, field.Text, t) {
		return value.NullDatum, nil
	}
	if s.Transcoded && strings.Contains(field.Text, "\ufffd") {
		return value.NullDatum, s.inputError(def.Name,
			"the value has bytes that its encoding does not allow")
	}
	if s.Typed && !field.Quoted && field.Text[0] == '#' {
		return value.NullDatum, s.inputError(def.Name, cellError(field.Text))
	}
	if s.Parser == nil || t.Kind == value.JSONB || t.Elem == value.JSONB {
		d, err := parseLiteral(field.Text, t, s.Round)
		if err != nil {
			return d, s.inputError(def.Name, err.Msg)
		}
		return d, nil
	}
	s.Parser.Line = s.Line()
	read := s.Parser.Datum
	if s.Typed && !field.Quoted {
		read = s.Parser.Typed
	}
	d, reason := read(field.Text, t)
	if reason = checkValue(s.Parser, s.Round, field.Text, d, reason); reason != "" {
		return d, s.inputError(def.Name, reason)
	}
	return d, nil
}

// placeholderErrors explains the placeholders that typed text has for cells whose value is unknown.
var placeholderErrors = map[string]string{
	"#FORMULA": "the formula has no stored value: open the file in Excel or LibreOffice, save it, " +
		"and load it again",
	"#UNCALCULATED": "the formula has not been calculated, and its stored value 0 is a " +
		"placeholder: open the file in Excel or LibreOffice, recalculate and save it; or use " +
		"--trust-formulas if the stored values are right",
	"#MERGED": "the cell is merged with the one above, whose number may stand for both: write a " +
		"number into each row, or load NULL for the others with --null \"#MERGED\"",
	"#SUBMILLISECOND": "the time has a fraction of a millisecond, which a workbook does not store " +
		"exactly: to round it to milliseconds, use --round",
	"#NESTED": "the column is a map, or a list of lists or structures: leave it out with --ignore",
}

// cellError returns the message for a cell that has an error or a placeholder instead of a value.
func cellError(cell string) string {
	if why := placeholderErrors[cell]; why != "" {
		return why
	}
	return fmt.Sprintf("the cell has the error %s: correct it, or load it as NULL with --null %q",
		cell, cell)
}

// Position implements Reader.
func (s *CSV) Position() (line int, end int64) { return s.Line(), s.End() }

// inputError returns an error for a column of the current record, or for the entire record if
// column is empty.
func (s *CSV) inputError(column, reason string) *InputError {
	return &InputError{Line: s.Line(), Column: column, Reason: reason, Row: s.Typed}
}

// recordError converts the error for a malformed record to an *InputError, and returns I/O errors
// unchanged.
func (s *CSV) recordError(err error) error {
	var bad *detect.RecordError
	if errors.As(err, &bad) {
		return &InputError{Line: bad.Line, Reason: bad.Reason, Row: s.Typed}
	}
	return err
}
