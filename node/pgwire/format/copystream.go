package format

import (
	"bytes"
	"encoding/binary"
	"strings"

	"weir/stream/value"
)

// MaxCopyRow is the maximum size of one row of streamed COPY data. A longer row fails with SQLSTATE
// 54000.
const MaxCopyRow = 16 << 20

// CopyStream incrementally parses rows from chunks of UTF-8 COPY data. It buffers only an
// incomplete row.
type CopyStream struct {
	Settings value.Settings // the settings with which text values are parsed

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
	vals       []value.Datum
}

// NewCopyStream returns a parser for rows with the given columns.
func NewCopyStream(f CopyFormat, columns []string, types []value.Type) *CopyStream {
	return &CopyStream{
		format: f, columns: columns, types: types, lines: copyLines{csv: f.CSV},
		pastHeader: !f.Header && f.Binary == nil, vals: make([]value.Datum, len(types)),
	}
}

// Read consumes the next chunk and calls row for each complete row. last marks the final chunk,
// which may be empty. The values are valid only during the call.
func (s *CopyStream) Read(data []byte, last bool, row func(vals []value.Datum) error) error {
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
		if !s.pastHeader {
			s.pastHeader = true
			continue
		}
		if err := row(s.vals); err != nil {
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
	n, open := lineLength(rest, s.format.CSV)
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
		return true, s.text(string(line))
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
func (s *CopyStream) text(line string) error {
	special := byte('\\')
	if s.format.CSV {
		special = '"'
		defer func(all string) { s.Line += strings.Count(all, "\n") }(line)
	}
	plain := strings.IndexByte(line, special) // the length of the part without escapes and quotes
	if plain < 0 {
		plain = len(line)
	} else if !s.format.CSV {
		return s.escaped(0, line)
	}
	for i := 0; ; i++ {
		end := 0
		for end < plain && line[end] != s.format.Delimiter {
			end++
		}
		text := line[:end]
		null := text == s.format.Null
		if end == plain && plain < len(line) {
			// A value that is enclosed in one pair of quotes needs no copy.
			n := strings.IndexByte(line[end+1:], '"')
			if end > 0 || n < 0 || n+2 < len(line) && line[n+2] != s.format.Delimiter {
				return s.escaped(i, line)
			}
			text, null, end = line[1:n+1], false, n+2
			if plain = end + strings.IndexByte(line[end:], '"'); plain < end {
				plain = len(line)
			}
		}
		if err := s.set(i, text, null, end == len(line)); err != nil || end == len(line) {
			return err
		}
		line, plain = line[end+1:], plain-end-1
	}
}

// escaped parses the rest of a line, from value first on, with any escapes or quotes.
func (s *CopyStream) escaped(first int, rest string) error {
	row, err := copyFields([]byte(rest), s.format)
	for i := 0; i < len(row) && err == nil; i++ {
		text := ""
		if row[i] != nil {
			text = *row[i]
		}
		err = s.set(first+i, text, row[i] == nil, i+1 == len(row))
	}
	return err
}

// set parses value i of the current row.
func (s *CopyStream) set(i int, text string, null, last bool) error {
	if i >= len(s.types) {
		return Errorf(stateBadCopy, "extra data after last expected column")
	}
	if null {
		s.vals[i] = value.NullDatum
	} else if !parseCanonical(&s.vals[i], text, &s.types[i]) {
		d, err := s.Settings.Parse(text, s.types[i])
		if err != nil {
			return err
		}
		s.vals[i] = d
	}
	if last && i+1 < len(s.types) {
		return Errorf(stateBadCopy, "missing data for column %q", s.columns[i+1])
	}
	return nil
}

// binary parses the next row or the header in the binary format.
func (s *CopyStream) binary(last bool) (complete bool, err error) {
	data, bad := s.lines.rest, Errorf(stateBadCopy, "COPY data are not in binary format")
	if !s.pastHeader {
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
	n, end, err := binaryRow(data, s.types, s.vals)
	switch {
	case err != nil:
		s.Line++
		return false, err
	case n > 0:
		s.Line++
		s.lines.rest = data[n:]
		return true, nil
	case end || last && len(data) == 0: // the trailer is optional
		s.ended = true
		return true, nil
	case last:
		return false, Errorf(stateBadCopy, "unexpected EOF in COPY data")
	}
	return false, nil
}
