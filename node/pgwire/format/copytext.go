package format

import (
	"bytes"
	"slices"
	"strconv"

	"weir/stream/value"
)

// copyLines splits COPY data into lines. The first line terminator determines the one that all
// lines must use.
type copyLines struct {
	rest    []byte
	csv     bool
	lineEnd string // "" until the first line has been read

	quote, escape byte // of CSV
}

func newCopyLines(data []byte, f CopyFormat) copyLines {
	return copyLines{rest: data, csv: f.CSV, quote: f.quote(), escape: f.escape()}
}

// next returns the next line without its terminator. A line that consists of \. ends the data.
func (l *copyLines) next() (line []byte, ok bool, err error) {
	n, open := l.length()
	return l.take(n, open)
}

// take consumes a line of n bytes. open reports whether the line ends inside quotes.
func (l *copyLines) take(n int, open bool) (line []byte, ok bool, err error) {
	switch line = l.rest[:n]; {
	case len(l.rest) == 0 || string(line) == `\.`:
		return nil, false, nil
	case open:
		return nil, false, Errorf(stateBadCopy, "unterminated CSV quoted field")
	}
	return line, true, l.end(n)
}

// shortLine is the length up to which the end of a line is found by vectorized searches.
const shortLine = 4 << 10

// length returns the length of the next line without its terminator, and whether the data ends
// inside quotes.
func (l *copyLines) length() (n int, open bool) {
	data, csv, doubled := l.rest, l.csv, l.quote == l.escape
	// Most lines end at the first newline. The search is bounded, since lines may end in \r alone.
	if end := bytes.IndexByte(data[:min(len(data), shortLine)], '\n'); end >= 0 {
		line := bytes.TrimSuffix(data[:end], []byte{'\r'})
		if bytes.IndexByte(line, '\r') < 0 && (!csv && bytes.IndexByte(line, '\\') < 0 ||
			csv && doubled && bytes.Count(line, []byte{l.quote})%2 == 0) {
			return len(line), false
		}
	}
	for ; n < len(data); n++ {
		switch c := data[n]; {
		case c == l.quote && csv:
			open = !open
		case c == '\\' && !csv, c == l.escape && open:
			n++ // an escaped character does not end the line
		case open:
		case c == '\n' || c == '\r':
			return n, false
		}
	}
	return len(data), open
}

// end consumes the line terminator at the given offset.
func (l *copyLines) end(at int) error {
	l.rest = l.rest[at:]
	if len(l.rest) == 0 {
		return nil
	}
	end := string(l.rest[:1])
	if bytes.HasPrefix(l.rest, []byte("\r\n")) {
		end = "\r\n"
	}
	if l.lineEnd == "" {
		l.lineEnd = end
	}
	l.rest = l.rest[len(end):]
	if end == l.lineEnd {
		return nil
	}
	name, escape := "carriage return", `\r`
	if end == "\n" || l.lineEnd == "\r" {
		name, escape = "newline", `\n`
	}
	err := Errorf(stateBadCopy, "literal %s found in data", name)
	err.Hint = `Use "` + escape + `" to represent ` + name + "."
	if l.csv {
		err = Errorf(stateBadCopy, "unquoted %s found in data", name)
		err.Hint = "Use quoted CSV field to represent " + name + "."
	}
	return err
}

// copyValues is copyFields for a line that is not the header.
func copyValues(line []byte, f CopyFormat) ([]*string, error) {
	row, err := copyFields(line, f)
	for i, v := range row {
		switch {
		case v == nil && slices.Contains(f.ForceNotNull, i):
			row[i] = new(f.Null)
		case v != nil && *v == f.Null && slices.Contains(f.ForceNull, i):
			row[i] = nil
		}
	}
	return row, err
}

// copyFields splits a line into its fields.
func copyFields(line []byte, f CopyFormat) ([]*string, error) {
	if f.CSV {
		return csvFields(line, f), nil
	}
	var row []*string
	start := 0
	for at := 0; at <= len(line); at++ {
		switch {
		case at == len(line) || line[at] == f.Delimiter:
			v, err := textValue(line[start:at], f)
			if err != nil {
				return nil, err
			}
			row, start = append(row, v), at+1
		case line[at] == '\\' && at+1 < len(line):
			at++
		}
	}
	return row, nil
}

var escapes = map[byte]byte{'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t', 'v': '\v'}

// textValue unescapes a value of the text format. It returns nil for NULL.
func textValue(text []byte, f CopyFormat) (*string, error) {
	if string(text) == f.Null {
		return nil, nil
	}
	out, coded := make([]byte, 0, len(text)), false
	for i := 0; i < len(text); i++ {
		if text[i] != '\\' {
			out = append(out, text[i])
			continue
		}
		if i++; i == len(text) { // PostgreSQL drops a backslash at the end
			break
		}
		c, n := numericEscape(text[i:])
		switch {
		case n > 0:
			i, coded = i+n-1, true
		case escapes[text[i]] != 0:
			c = escapes[text[i]]
		default:
			c = text[i]
		}
		out = append(out, c)
	}
	s := string(out)
	if coded {
		if err := value.CheckText(s); err != nil {
			return nil, err
		}
	}
	return &s, nil
}

// numericEscape decodes an octal or hexadecimal escape, such as 101 or x41, that follows a
// backslash. n is its length, or 0 if there is none.
func numericEscape(text []byte) (c byte, n int) {
	base, most := 8, 3
	digits := text
	if text[0] == 'x' {
		base, most, digits = 16, 2, text[1:]
	}
	for n = min(most, len(digits)); n > 0; n-- {
		// 9 bits, because \777 is 0xff in PostgreSQL
		if v, err := strconv.ParseUint(string(digits[:n]), base, 9); err == nil {
			return byte(v), n + len(text) - len(digits)
		}
	}
	return 0, 0
}

// csvFields splits a CSV line whose quotes are balanced into its fields.
func csvFields(line []byte, f CopyFormat) (row []*string) {
	var b []byte
	quoted, open := false, false
	quote, escape := f.quote(), f.escape()
	for i := 0; i <= len(line); i++ {
		switch {
		case i == len(line) || line[i] == f.Delimiter && !open:
			if s := string(b); quoted || s != f.Null {
				row = append(row, &s)
			} else {
				row = append(row, nil)
			}
			b, quoted = b[:0], false
		case open && line[i] == escape && i+1 < len(line) && (line[i+1] == quote || line[i+1] == escape):
			i++
			b = append(b, line[i])
		case line[i] == quote:
			open, quoted = !open, true
		default:
			b = append(b, line[i])
		}
	}
	return row
}

// matchHeader checks that the header line has the expected column names.
func matchHeader(got []*string, want []string, null string) error {
	if len(got) != len(want) {
		return Errorf(stateBadCopy, "wrong number of fields in header line: got %d, expected %d",
			len(got), len(want))
	}
	for i, name := range got {
		switch {
		case name == nil:
			return Errorf(stateBadCopy, "column name mismatch in header line field %d: "+
				`got null value ("%s"), expected "%s"`, i+1, null, want[i])
		case *name != want[i]:
			return Errorf(stateBadCopy, "column name mismatch in header line field %d: "+
				`got "%s", expected "%s"`, i+1, *name, want[i])
		}
	}
	return nil
}
