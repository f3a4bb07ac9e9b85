package format

import (
	"strings"

	"weir/stream/value"
)

// CopyFormat holds the format options of a COPY.
type CopyFormat struct {
	CSV, Header bool     // Header: the first line has the column names
	Match       []string // the column names that the header must have; nil accepts any
	Delimiter   byte     // separates values
	Null        string
	Encoding    string       // as PostgreSQL names it; "" is UTF8
	Binary      []value.Type // the column types for the binary format; nil for text and CSV
}

// TextCopy is the default format of COPY.
var TextCopy = CopyFormat{Delimiter: '\t', Null: `\N`}

// ReadCopy parses UTF-8 COPY data into rows of text values, with nil for NULL.
func ReadCopy(data []byte, f CopyFormat) (rows [][]*string, err error) {
	if f.Binary != nil {
		return binaryRows(data, f.Binary)
	}
	lines := copyLines{rest: data, csv: f.CSV}
	if f.Header {
		line, _, err := lines.next()
		if err != nil {
			return nil, err
		}
		if f.Match != nil {
			names, err := copyFields(line, f)
			if err == nil {
				err = matchHeader(names, f.Match, f.Null)
			}
			if err != nil {
				return nil, err
			}
		}
	}
	for {
		line, ok, err := lines.next()
		if err != nil || !ok {
			return rows, err
		}
		row, err := copyFields(line, f)
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
}

// LineOf returns the 1-based line number at which the last of rows ends. rows must be a prefix of
// the COPY data's rows.
func LineOf(rows [][]*string, f CopyFormat) int {
	line := len(rows)
	if f.Header {
		line++
	}
	for _, row := range rows {
		for _, v := range row {
			if v != nil && f.CSV { // the text format escapes newlines as \n
				line += strings.Count(*v, "\n")
			}
		}
	}
	return line
}
