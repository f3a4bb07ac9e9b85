package format

import (
	"cmp"
	"strings"

	"weir/stream/value"
)

// CopyFormat holds the format options of a COPY.
type CopyFormat struct {
	CSV, Header bool     // Header: the first line has the column names
	Match       []string // the column names that the header must have; nil accepts any
	Delimiter   byte     // separates values
	Null        string
	Encoding    string       // as PostgreSQL names it; "" is the client's
	Binary      []value.Type // the column types for the binary format; nil for text and CSV
	Client      *Charset     // the encoding of the texts in binary values that are read

	Quote, Escape byte     // of CSV; 0 means a double quote, and the same as Quote
	ForceQuote    []string // the columns whose values are always written in quotes
	ForceQuoteAll bool
	// The columns, by position, in which Null without quotes is a value, and those in which Null in
	// quotes is NULL.
	ForceNotNull, ForceNull []int
}

func (f *CopyFormat) quote() byte  { return cmp.Or(f.Quote, '"') }
func (f *CopyFormat) escape() byte { return cmp.Or(f.Escape, f.quote()) }

// TextCopy is the default format of COPY.
var TextCopy = CopyFormat{Delimiter: '\t', Null: `\N`}

// ReadCopy parses UTF-8 COPY data into rows of text values, with nil for NULL.
func ReadCopy(data []byte, f CopyFormat) (rows [][]*string, err error) {
	if f.Binary != nil {
		return binaryRows(data, f.Binary, f.Client)
	}
	lines := newCopyLines(data, f)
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
		row, err := copyValues(line, f)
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
