package load

import (
	"io"
	"strings"

	"weir/client/detect"
)

// typedRows reads a workbook or Parquet file row by row, beginning with the header.
type typedRows interface {
	// next returns the fields of a row, and the row's line in the text of the file. Only strings are
	// quoted. There are no fields for a row that is part of the header.
	next() (fields []detect.Field, text string, err error)
	// notes describes what was noticed in the rows so far.
	notes() []string
}

// typedRecords implements rows.Records for a typed file. The offsets refer to the text of the file,
// by which positions identify it.
type typedRecords struct {
	in    typedRows
	limit int64 // number of text bytes to load
	line  int
	start int64 // offset of the next row
	raw   string
}

func (r *typedRecords) Line() int   { return r.line }
func (r *typedRecords) End() int64  { return r.start - 1 }
func (r *typedRecords) Raw() string { return r.raw }
func (r *typedRecords) More(bool)   {} // typed files do not grow

func (r *typedRecords) Next() ([]detect.Field, error) {
	for {
		fields, text, err := r.in.next()
		if err != nil && text == "" {
			return nil, err
		}
		r.line, r.start, r.raw = r.line+1, r.start+int64(len(text))+1, text
		if r.start > r.limit {
			return nil, io.EOF
		}
		if fields != nil || err != nil || r.line == 1 {
			return fields, err
		}
	}
}

// fieldOf returns the field for a value in the text of a typed file.
func fieldOf(text string) detect.Field {
	if !strings.HasPrefix(text, `"`) {
		return detect.Field{Text: text}
	}
	return detect.Field{Text: strings.ReplaceAll(text[1:len(text)-1], `""`, `"`), Quoted: true}
}
