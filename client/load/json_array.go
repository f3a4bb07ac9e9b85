package load

import (
	"bufio"
	"errors"
	"io"

	"weir/client/detect"
	"weir/client/fileio"
)

func isJSONSpace(c byte) bool { return c == ' ' || c == '\n' || c == '\r' || c == '\t' }

// isArray reports whether a JSON file begins with an array.
func isArray(in io.ReaderAt, text *detect.Text) bool {
	unpacked, err := fileio.Decompress(in)
	if err != nil {
		return false
	}
	for r := bufio.NewReader(text.Reader(unpacked)); ; {
		if c, err := r.ReadByte(); err != nil || !isJSONSpace(c) {
			return c == '['
		}
	}
}

// arrayReader converts a JSON array to lines, one for each element, in constant memory. It only
// finds where the elements end; the reader of the lines validates them. Line numbers are therefore
// the numbers of the elements, and an array to which elements were added begins with the same text.
type arrayReader struct {
	in  *bufio.Reader
	out []byte
	err error

	depth             int
	closed            bool // the array has ended
	inString, escaped bool
	begun             bool // the current element has some text
	space             bool // white space precedes the next byte
}

func newArrayReader(in io.Reader) *arrayReader {
	return &arrayReader{in: bufio.NewReaderSize(in, 64<<10)}
}

var (
	errArrayCut = errors.New("the JSON array has no closing bracket: the file is incomplete, or a " +
		"quote or bracket is missing")
	errAfterArray = errors.New("text follows the JSON array: a file must have one array of objects, " +
		"or one object on each line")
)

func (r *arrayReader) Read(p []byte) (int, error) {
	for len(r.out) < len(p) && r.err == nil {
		c, err := r.in.ReadByte()
		switch {
		case errors.Is(err, io.EOF) && !r.closed:
			r.err = errArrayCut
		case err != nil:
			r.err = err
		default:
			r.err = r.scan(c)
		}
	}
	if len(r.out) == 0 {
		return 0, r.err
	}
	n := copy(p, r.out)
	r.out = r.out[:copy(r.out, r.out[n:])]
	return n, nil
}

func (r *arrayReader) scan(c byte) error {
	switch {
	case r.inString:
		r.inString = r.escaped || c != '"'
		r.escaped = !r.escaped && c == '\\'
	case isJSONSpace(c):
		r.space = r.begun
		return nil
	case r.closed:
		return errAfterArray
	case r.depth == 0: // the opening bracket
		r.depth++
		return nil
	case r.depth == 1 && (c == ',' || c == ']'):
		if r.begun {
			r.out = append(r.out, '\n')
		}
		r.begun, r.space, r.closed = false, false, c == ']'
		return nil
	case c == '"':
		r.inString = true
	case c == '{' || c == '[':
		r.depth++
	case r.depth > 1 && (c == '}' || c == ']'):
		r.depth--
	}
	if r.space {
		r.out = append(r.out, ' ')
	}
	r.out, r.begun, r.space = append(r.out, c), true, false
	return nil
}
