package detect

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"weir/stream/value"
)

// MaxRecord is the maximum size of a CSV record in bytes, including quotes.
const MaxRecord = 8 << 20

// Field is one field of a record.
type Field struct {
	Text   string
	Quoted bool
	// Kind is the type of a workbook's cell if it is not a string, and otherwise value.Null.
	Kind value.Kind
}

// RecordError describes a malformed CSV record. Reading can continue with the next record.
type RecordError struct {
	Line   int
	Reason string
}

func (e *RecordError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Reason) }

// Records reads the records of a CSV file. Lines end with LF, CR LF or CR; line endings inside
// quotes are preserved. An empty line is a record with one empty field.
type Records struct {
	// Separator is the field delimiter.
	Separator byte
	// SkipSpace drops the spaces that follow a separator.
	SkipSpace bool
	// Counted makes each record count as one line, even if its fields contain line breaks.
	Counted bool

	window
	endOffset  int64 // offset of the end of the last record, excluding its line ending
	line, next int   // first lines of the current and the next record
	raw        string
	fields     []Field
}

// NewRecords returns a reader of records.
func NewRecords(in io.Reader, separator byte) *Records {
	return &Records{Separator: separator, window: window{in: in, maxSize: MaxRecord}, next: 1}
}

// Line returns the line, counted from 1, on which the last record begins.
func (r *Records) Line() int { return r.line }

// Raw returns the last record verbatim, without its line ending.
func (r *Records) Raw() string { return r.raw }

// End returns the byte offset of the end of the last record, excluding its line ending.
func (r *Records) End() int64 { return r.endOffset }

var errMore = errors.New("incomplete record")

// Next returns the next record, or io.EOF at the end. The slice is valid only until the next call;
// the strings in it remain valid.
func (r *Records) Next() ([]Field, error) {
	for {
		if r.text != "" {
			size, err := r.split(r.text)
			if !errors.Is(err, errMore) {
				r.endOffset = r.before + int64(len(r.raw))
				r.consume(size)
				return r.fields, err
			}
			if len(r.text) >= MaxRecord {
				r.line, r.text, r.eof = r.next, "", true
				return nil, &RecordError{r.line, fmt.Sprintf(
					"the record is longer than %d bytes; is a closing quote missing?", MaxRecord)}
			}
		} else if r.eof {
			return nil, io.EOF
		}
		if r.paused {
			return nil, io.EOF
		}
		if err := r.fill(); err != nil {
			return nil, err
		}
	}
}

// split parses the record at the beginning of data and returns its size, including the line ending.
func (r *Records) split(data string) (size int, err error) {
	r.fields = r.fields[:0]
	from, end := 0, len(data)
scan:
	for i := 0; i < len(data); i++ {
		switch data[i] {
		case r.Separator:
			r.fields = append(r.fields, Field{Text: data[from:i]})
			from = i + 1
			for r.SkipSpace && from < len(data) && data[from] == ' ' {
				i, from = i+1, from+1
			}
		case '\n':
			end, size = i, i+1
			break scan
		case '\r':
			if i+1 == len(data) || data[i+1] != '\n' {
				return r.splitQuoted(data)
			}
			end, size = i, i+2
			break scan
		case '"':
			return r.splitQuoted(data)
		}
	}
	if size == 0 {
		if !r.eof {
			return 0, errMore
		}
		size = len(data)
	}
	r.raw, r.fields = data[:end], append(r.fields, Field{Text: data[from:end]})
	r.line, r.next = r.next, r.next+1
	return size, nil
}

// splitQuoted is the slow path of split, for a record that contains quotes or ends with a lone CR.
func (r *Records) splitQuoted(data string) (size int, err error) {
	r.fields = r.fields[:0]
	lines, at := 0, 0
	for {
		for r.SkipSpace && len(r.fields) > 0 && at < len(data) && data[at] == ' ' {
			at++
		}
		f, reason := Field{}, ""
		if f.Quoted = at < len(data) && data[at] == '"'; f.Quoted {
			f.Text, at, lines, reason = quoted(data, at+1, lines)
			if reason == "" && at < len(data) && !r.ends(data[at]) {
				reason = "text after the closing quote of a field; double a quote inside a field"
			}
		} else {
			from := at
			for at < len(data) && !r.ends(data[at]) {
				at++
			}
			f, reason = unquoted(data[from:at])
		}
		if reason != "" && (r.eof || at < len(data)) {
			return r.malformed(data, reason)
		}
		if !r.eof && (at == len(data) || at == len(data)-1 && data[at] == '\r') { // an LF may follow
			return 0, errMore
		}
		r.fields = append(r.fields, f)
		if at == len(data) || data[at] != r.Separator {
			break
		}
		at++
	}
	r.raw = data[:at]
	if r.Counted {
		lines = 0
	}
	r.line, r.next = r.next, r.next+lines+1
	return at + lineEnd(data[at:]), nil
}

func (r *Records) ends(c byte) bool { return c == r.Separator || c == '\n' || c == '\r' }

// unquoted parses a field that does not begin with a quote. Quotes in it are ordinary characters,
// except in ="0123", the formula with which exports keep Excel from reading digits as a number.
func unquoted(text string) (f Field, reason string) {
	if strings.HasPrefix(strings.TrimLeft(text, " "), `"`) { // the quote may or may not be data
		return f, "a space before the opening quote of a field: remove it, or put the field in quotes"
	}
	inner, isFormula := strings.CutPrefix(text, `="`)
	if inner, closed := strings.CutSuffix(inner, `"`); isFormula && closed &&
		!strings.Contains(inner, `"`) {
		return Field{Text: inner, Quoted: true}, ""
	}
	return Field{Text: text}, ""
}

// quoted parses a quoted field. at is the offset after the opening quote, and end the offset after
// the closing one.
func quoted(data string, at, lines int) (text string, end, seen int, reason string) {
	for from := at; ; {
		n := strings.IndexByte(data[at:], '"')
		if n < 0 {
			return "", len(data), lines, "a closing quote is missing"
		}
		part := data[at : at+n]
		lines += strings.Count(part, "\n")
		if strings.IndexByte(part, '\r') >= 0 {
			lines += strings.Count(part, "\r") - strings.Count(part, "\r\n")
		}
		if at += n + 1; at == len(data) || data[at] != '"' {
			text = data[from : at-1]
			if strings.IndexByte(text, '"') >= 0 {
				text = strings.ReplaceAll(text, `""`, `"`)
			}
			return text, at, lines, ""
		}
		at++
	}
}

// malformed skips the first line of a malformed record and returns its error.
func (r *Records) malformed(data, reason string) (size int, err error) {
	end := strings.IndexAny(data, "\r\n")
	if !r.eof && (end < 0 || end == len(data)-1 && data[end] == '\r') {
		return 0, errMore
	}
	if end < 0 {
		end = len(data)
	}
	r.raw, r.fields = data[:end], r.fields[:0]
	r.line, r.next = r.next, r.next+1
	return end + lineEnd(data[end:]), &RecordError{r.line, reason}
}

// lineEnd returns the size of the line ending at the start of data.
func lineEnd(data string) int {
	switch {
	case strings.HasPrefix(data, "\r\n"):
		return 2
	case data != "":
		return 1
	}
	return 0
}
