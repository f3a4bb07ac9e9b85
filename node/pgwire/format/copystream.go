package format

import (
	"bytes"
	"encoding/binary"
	"math/bits"

	"weir/stream/value"
)

// MaxCopyRow is the maximum size of one row of streamed COPY data. A longer row fails with SQLSTATE
// 54000.
const MaxCopyRow = 16 << 20

// CopyStream incrementally parses rows from chunks of UTF-8 COPY data. It buffers only an
// incomplete row.
type CopyStream struct {
	Input
	// Keep decides whether a row is appended. If it is nil, all are.
	Keep func(row []*string) (bool, error)

	// Line is the 1-based line number of the last row read, or of the row that caused an error.
	Line int

	format     CopyFormat
	types      []value.Type
	columns    []string
	lines      copyLines
	buffer     []byte // ends with lines.rest
	incomplete int    // length of the buffered data when it last held no complete row
	pastHeader bool
	ended      bool
	skipped    bool // Keep has declined the last row
	unusual    bool // the options rule out the fast path of text
	cols       []*value.Vec
	vals       []value.Datum // a row of the binary format
}

// NewCopyStream returns a parser that appends rows to cols, which have the given names.
func NewCopyStream(f CopyFormat, columns []string, cols []*value.Vec) *CopyStream {
	types := make([]value.Type, len(cols))
	for i, v := range cols {
		types[i] = v.Type
	}
	return &CopyStream{
		format: f, columns: columns, cols: cols, types: types, lines: newCopyLines(nil, f),
		pastHeader: !f.Header && f.Binary == nil, vals: make([]value.Datum, len(types)),
		unusual: f.quote() != '"' || f.escape() != '"' || f.ForceNotNull != nil || f.ForceNull != nil,
	}
}

// Read consumes the next chunk and calls row after it has appended each row. last marks the final
// chunk, which may be empty. After an error, the vectors may hold a part of a row.
func (s *CopyStream) Read(data []byte, last bool, row func() error) error {
	if len(s.lines.rest) < len(s.buffer) { // move the incomplete row to the front
		s.buffer = append(s.buffer[:0], s.lines.rest...)
	}
	s.buffer = append(s.buffer, data...)
	s.lines.rest = s.buffer
	for !s.ended {
		if !last && len(s.lines.rest) < 2*s.incomplete {
			return nil // wait until the buffer has doubled, to avoid quadratic rescanning
		}
		complete, err := s.next(last)
		if err != nil {
			return err
		}
		if !complete {
			if s.incomplete = len(s.lines.rest); s.incomplete > MaxCopyRow {
				return Errorf("54000", "COPY row exceeds the fixed limit of %d bytes", MaxCopyRow)
			}
			return nil
		}
		s.incomplete = 0
		if s.ended {
			break
		}
		if !s.pastHeader || s.skipped {
			s.pastHeader = true
			continue
		}
		if err := row(); err != nil {
			return err
		}
	}
	s.lines.rest = nil
	return nil
}

// next parses the next row or the header, and reports whether it was complete.
func (s *CopyStream) next(last bool) (complete bool, err error) {
	if s.format.Binary != nil {
		return s.binary(last)
	}
	rest := s.lines.rest
	n, open := s.lines.length()
	if !last && (n >= len(rest) || n+1 == len(rest) && rest[n] == '\r') {
		return false, nil
	}
	s.Line++
	line, ok, err := s.lines.take(n, open)
	switch {
	case err != nil:
		return false, err
	case !ok:
		s.ended = true
		if !s.pastHeader && s.format.Match != nil {
			err = matchHeader(nil, s.format.Match, s.format.Null)
		}
		return true, err
	case s.pastHeader:
		if s.format.CSV {
			s.Line += bytes.Count(line, []byte{'\n'})
		}
		return true, s.text(line)
	case s.format.Match == nil:
		return true, nil
	}
	names, err := copyFields(line, s.format)
	if err == nil {
		err = matchHeader(names, s.format.Match, s.format.Null)
	}
	return true, err
}

// text parses the values of a line in text or CSV format.
func (s *CopyStream) text(line []byte) error {
	if s.unusual || s.Keep != nil {
		return s.escaped(0, line)
	}
	special := byte('\\')
	if s.format.CSV {
		special = '"'
	}
	plain := bytes.IndexByte(line, special) // the length of the part without escapes and quotes
	if plain < 0 {
		plain = len(line)
	} else if !s.format.CSV {
		return s.escaped(0, line)
	}
	for i := 0; ; i++ {
		end := fieldLength(line[:plain], s.format.Delimiter)
		text := line[:end]
		null := string(text) == s.format.Null
		if end == plain && plain < len(line) {
			// A value that is enclosed in one pair of quotes needs no copy.
			n := bytes.IndexByte(line[end+1:], '"')
			if end > 0 || n < 0 || n+2 < len(line) && line[n+2] != s.format.Delimiter {
				return s.escaped(i, line)
			}
			text, null, end = line[1:n+1], false, n+2
			if plain = end + bytes.IndexByte(line[end:], '"'); plain < end {
				plain = len(line)
			}
		}
		if err := s.set(i, text, null, end == len(line)); err != nil || end == len(line) {
			return err
		}
		line, plain = line[end+1:], plain-end-1
	}
}

// fieldLength returns the index of the first delimiter, or len(b). It compares a word at a time,
// which for short values is faster than bytes.IndexByte.
func fieldLength(b []byte, delimiter byte) (n int) {
	const ones = 0x0101010101010101
	for ; n+8 <= len(b); n += 8 {
		word := binary.LittleEndian.Uint64(b[n:]) ^ ones*uint64(delimiter)
		if zeros := (word - ones) &^ word & (0x80 * ones); zeros != 0 {
			return n + bits.TrailingZeros64(zeros)/8
		}
	}
	for n < len(b) && b[n] != delimiter {
		n++
	}
	return n
}

// escaped parses the rest of a line, from value first on, with any escapes or quotes.
func (s *CopyStream) escaped(first int, rest []byte) error {
	row, err := copyValues(rest, s.format)
	if err == nil && s.Keep != nil {
		err = s.filter(row)
	}
	for i := 0; i < len(row) && err == nil && !s.skipped; i++ {
		var text []byte
		if row[i] != nil {
			text = []byte(*row[i])
		}
		err = s.set(first+i, text, row[i] == nil, i+1 == len(row))
	}
	return err
}

func (s *CopyStream) filter(row []*string) error {
	keep, err := s.Keep(row)
	s.skipped = !keep
	return err
}

// set parses value i of the current row.
func (s *CopyStream) set(i int, text []byte, null, last bool) error {
	if i >= len(s.types) {
		return Errorf(stateBadCopy, "extra data after last expected column")
	}
	if null {
		s.cols[i].AppendNull()
	} else if !appendCanonical(s.cols[i], text) {
		d, err := s.Text(s.types[i], string(text))
		if err != nil {
			return err
		}
		s.cols[i].AppendDatum(d)
	}
	if last && i+1 < len(s.types) {
		return Errorf(stateBadCopy, "missing data for column %q", s.columns[i+1])
	}
	return nil
}

// binary parses the next row or the header in the binary format.
func (s *CopyStream) binary(last bool) (complete bool, err error) {
	data := s.lines.rest
	if !s.pastHeader {
		bad := Errorf(stateBadCopy, "COPY data are not in binary format")
		n := min(len(data), len(CopySignature))
		if !bytes.Equal(data[:n], []byte(CopySignature[:n])) || last && len(data) < copyHeaderSize {
			return false, bad
		}
		if len(data) < copyHeaderSize {
			return false, nil
		}
		size := uint64(copyHeaderSize) + uint64(binary.BigEndian.Uint32(data[copyHeaderSize-4:]))
		if uint64(len(data)) < size {
			if last {
				return false, bad
			}
			return false, nil
		}
		s.lines.rest = data[size:]
		return true, nil
	}
	n, end, err := binaryRow(data, s.types, s.format.Client, s.vals)
	switch {
	case err != nil:
		s.Line++
		return false, err
	case n > 0:
		s.Line++
		s.lines.rest = data[n:]
		if s.Keep != nil {
			err = s.filter(textsOf(s.vals))
		}
		for i := 0; i < len(s.vals) && err == nil && !s.skipped; i++ {
			if s.vals[i], err = s.fit(s.types[i], s.vals[i]); err == nil {
				s.cols[i].AppendDatum(s.vals[i])
			}
		}
		return true, err
	case end || last && len(data) == 0: // the trailer is optional
		s.ended = true
		return true, nil
	case last:
		return false, Errorf(stateBadCopy, "unexpected EOF in COPY data")
	}
	return false, nil
}
