package rows

import (
	"errors"
	"fmt"
	"io"

	"weir/stream/value"
)

// Source reads rows from an input into columns.
type Source interface {
	// Fill appends up to max rows to cols, which must have the source's schema, and returns their
	// number. It returns 0 at the end of the input, and an *InputError for an invalid line.
	Fill(cols []*value.Vec, max int) (rows int, err error)
	// Skip skips up to max rows without parsing their values, and returns their number.
	Skip(max uint64) (rows uint64, err error)
}

// InputError describes a line of input that cannot be converted to a row.
type InputError struct {
	Line   int    // counted from 1
	Column string // empty if the error concerns the entire line
	Reason string
	Row    bool // Line counts table rows rather than lines
	Blank  bool // only separators; harmless at the end of a file
}

func (e *InputError) Error() string {
	line := "line"
	if e.Row {
		line = "row"
	}
	if e.Column == "" {
		return fmt.Sprintf("%s %d: %s", line, e.Line, e.Reason)
	}
	return fmt.Sprintf("%s %d, column %s: %s", line, e.Line, e.Column, e.Reason)
}

// Reader reads a text format row by row. Reading can continue after an *InputError.
type Reader interface {
	// Next appends a row to the columns, or returns io.EOF at the end. It appends nothing if it
	// returns an error.
	Next(cols []*value.Vec) error
	// SkipRow skips a row without parsing its values.
	SkipRow() error
	// Raw returns the last row verbatim.
	Raw() string
	// Position returns the line on which the last row begins, and the byte offset of its end.
	Position() (line int, end int64)
	// More lets Next continue after io.EOF. If live is set, the input may still grow, so trailing data
	// is treated as an incomplete row.
	More(live bool)
}

// Defaults reports whether a column has a default. A row must not omit such a column: a signed
// batch has a value for every column, so the row would get NULL where COPY gives it the default. If
// Defaults is nil, no column has one.
type Defaults func(column int) bool

func (d Defaults) has(column int) bool { return d != nil && d(column) }

const missingDefault = "missing, and signed rows do not get its default: add it to the file, " +
	"use COPY, or name it in --ignore to load NULL"

// source adapts a Reader to Source.
type source struct{ Reader }

func (s source) Fill(cols []*value.Vec, max int) (rows int, err error) {
	for ; rows < max; rows++ {
		err := s.Next(cols)
		if errors.Is(err, io.EOF) {
			return rows, nil
		}
		if err != nil {
			return rows, err
		}
	}
	return rows, nil
}

func (s source) Skip(max uint64) (rows uint64, err error) {
	for ; rows < max; rows++ {
		err := s.SkipRow()
		if errors.Is(err, io.EOF) {
			return rows, nil
		}
		if err != nil {
			return rows, err
		}
	}
	return rows, nil
}

// truncate removes the values of a partly appended row.
func truncate(cols []*value.Vec, rows int) {
	for _, c := range cols {
		if c.Len() > rows {
			c.Truncate(rows)
		}
	}
}
