package detect

import (
	"errors"
	"fmt"
	"io"
	"strings"
)

// window buffers the input that has been read but not yet consumed. Each read is converted to a
// single string, of which lines and fields are substrings, so there is no allocation per row.
type window struct {
	in      io.Reader
	buf     []byte
	text    string
	before  int64 // offset of text in the input
	eof     bool
	live    bool // the input may grow after io.EOF
	paused  bool // a live input is currently at io.EOF
	maxSize int  // maximum size of text
}

const readBytes = 64 << 10

// More lets Next continue after io.EOF. If live is set, the input may still grow, so trailing data
// is treated as an incomplete record.
func (w *window) More(live bool) { w.live, w.paused, w.eof = live, false, false }

// fill reads more input and appends it to the unconsumed text.
func (w *window) fill() error {
	if size := min(w.maxSize, max(readBytes, 2*len(w.text))); len(w.buf) < size {
		w.buf = make([]byte, size)
	}
	n := copy(w.buf, w.text)
	for enough := n + (len(w.buf)-n+1)/2; n < enough && !w.eof && !w.paused; {
		got, err := w.in.Read(w.buf[n:])
		n += got
		if errors.Is(err, io.EOF) {
			w.eof, w.paused = !w.live, w.live
		} else if err != nil {
			return fmt.Errorf("read the file: %w", err)
		}
	}
	w.text = string(w.buf[:n])
	return nil
}

// consume discards the first size bytes.
func (w *window) consume(size int) {
	w.before += int64(size)
	w.text = w.text[size:]
}

// MaxLine is the maximum size of a line in bytes. It fits the largest row in JSON with every byte
// escaped.
const MaxLine = 8 << 20

// Lines reads lines that end with LF, CR LF or CR.
type Lines struct {
	window
	line      int
	endOffset int64
}

// NewLines returns a reader of lines.
func NewLines(in io.Reader) *Lines { return &Lines{window: window{in: in, maxSize: MaxLine + 2}} }

// Line returns the number of the last line, counted from 1.
func (l *Lines) Line() int { return l.line }

// End returns the byte offset of the end of the last line, excluding its line ending.
func (l *Lines) End() int64 { return l.endOffset }

// Next returns the next line, or io.EOF at the end. No more lines follow a *RecordError.
func (l *Lines) Next() (string, error) {
	for {
		end := strings.IndexAny(l.text, "\r\n")
		complete := end >= 0 && (l.text[end] == '\n' || end+1 < len(l.text) || l.eof)
		if end < 0 && l.eof && l.text != "" {
			end, complete = len(l.text), true
		}
		switch {
		case complete && end <= MaxLine:
			line := l.text[:end]
			l.line++
			l.endOffset = l.before + int64(end)
			l.consume(end + lineEnd(l.text[end:]))
			return line, nil
		case l.text == "" && l.eof:
			return "", io.EOF
		case complete || len(l.text) == l.maxSize:
			l.line, l.text, l.eof = l.line+1, "", true
			return "", &RecordError{l.line, fmt.Sprintf("the line is longer than %d bytes", MaxLine)}
		case l.paused:
			return "", io.EOF
		}
		if err := l.fill(); err != nil {
			return "", err
		}
	}
}
