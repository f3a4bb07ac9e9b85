package format

import (
	"bytes"
	"encoding/binary"
	"strings"

	"weir/stream/value"
)

// MaxCopyRow bounds what a row of COPY data takes that come piece by piece; else 54000.
const MaxCopyRow = 16 << 20

// CopyStream reads rows out of COPY data that come piece by piece, in UTF-8. It holds no more than
// a row that is not whole.
type CopyStream struct {
	Settings value.Settings // under which texts are read

	// Line is that of the last row, from 1, which an error is about, too.
	Line int

	format  CopyFormat
	types   []value.Type
	columns []string
	lines   copyLines
	tried   int // so many bytes hold no whole row
	headed  bool
	ended   bool
	vals    []value.Datum
}

// NewCopyStream reads rows of some columns.
func NewCopyStream(f CopyFormat, columns []string, types []value.Type) *CopyStream {
	return &CopyStream{
		format: f, columns: columns, types: types, lines: copyLines{csv: f.CSV},
		headed: !f.Header && f.Binary == nil, vals: make([]value.Datum, len(types)),
	}
}

// Read takes the next data, of which the last may be empty, and gives each row that is whole. The
// values are good until the next one.
func (s *CopyStream) Read(data []byte, last bool, row func(vals []value.Datum) error) error {
	s.lines.rest = append(s.lines.rest, data...)
	for !s.ended {
		if !last && len(s.lines.rest) < 2*s.tried {
			return nil // what was looked at in vain is not looked at again for each piece
		}
		whole, err := s.next(last)
		if err != nil {
			return err
		}
		if !whole {
			if s.tried = len(s.lines.rest); s.tried > MaxCopyRow {
				return Errorf("54000", "a row of COPY takes at most %d bytes", MaxCopyRow)
			}
			return nil
		}
		s.tried = 0
		if s.ended {
			break
		}
		if !s.headed {
			s.headed = true
			continue
		}
		if err := row(s.vals); err != nil {
			return err
		}
	}
	s.lines.rest = nil
	return nil
}

// next reads a row, or the header, if it is whole.
func (s *CopyStream) next(last bool) (whole bool, err error) {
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
		if !s.headed && s.format.Match != nil {
			err = matchHeader(nil, s.format.Match, s.format.Null)
		}
		return true, err
	case s.headed:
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

// text reads the values of a line.
func (s *CopyStream) text(line string) error {
	if s.format.CSV {
		defer func() { s.Line += strings.Count(line, "\n") }()
	}
	if strings.IndexByte(line, '\\') >= 0 && !s.format.CSV ||
		strings.IndexByte(line, '"') >= 0 && s.format.CSV {
		row, err := copyFields([]byte(line), s.format)
		if err != nil {
			return err
		}
		for i, v := range row {
			if err := s.set(i, v, i+1 == len(row)); err != nil {
				return err
			}
		}
		return nil
	}
	for i, more := 0, true; more; i++ {
		var one string
		one, line, more = strings.Cut(line, string(rune(s.format.Delimiter)))
		v := &one
		if one == s.format.Null {
			v = nil
		}
		if err := s.set(i, v, !more); err != nil {
			return err
		}
	}
	return nil
}

// set reads a value of a row.
func (s *CopyStream) set(i int, text *string, last bool) error {
	if i >= len(s.types) {
		return Errorf(stateBadCopy, "extra data after last expected column")
	}
	if text == nil {
		s.vals[i] = value.NullDatum
	} else {
		d, err := s.Settings.Parse(*text, s.types[i])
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

// binary reads a row of the binary format, or the header.
func (s *CopyStream) binary(last bool) (whole bool, err error) {
	data, bad := s.lines.rest, Errorf(stateBadCopy, "COPY data are not in binary format")
	if !s.headed {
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
	case end || last && len(data) == 0: // the end may go without saying
		s.ended = true
		return true, nil
	case last:
		return false, Errorf(stateBadCopy, "unexpected EOF in COPY data")
	}
	return false, nil
}
