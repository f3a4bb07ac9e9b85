package detect

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text is the character encoding of a file. The zero value is UTF-8.
type Text struct {
	// Name is empty for UTF-8.
	Name     string
	encoding encoding.Encoding
}

func encodingByName(name string) (*Text, error) {
	coded, err := htmlindex.Get(name)
	if err != nil {
		return nil, refuse("--encoding: unknown encoding %q; use a name such as windows-1252, "+
			"utf-16le, iso-8859-2 or gbk", name)
	}
	if name, err = htmlindex.Name(coded); err == nil && name == "utf-8" {
		return &Text{}, nil
	}
	return &Text{name, coded}, nil
}

// marks names the encoding of each byte-order mark that unicode.BOMOverride knows.
var marks = map[string]string{"\ufeff": "utf-8", "\xff\xfe": "utf-16le", "\xfe\xff": "utf-16be"}

// FindText returns the encoding that a byte-order mark or opt names. Otherwise the first size bytes
// of the file must be UTF-8.
func FindText(in io.Reader, size int64, opt Options) (*Text, error) {
	file := bufio.NewReaderSize(in, 64<<10)
	head, err := file.Peek(256)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, fmt.Errorf("read the file: %w", err)
	}
	marked := cmp.Or(marks[string(head[:min(len(head), 2)])], marks[string(head[:min(len(head), 3)])])
	text, err := encodingByName(cmp.Or(opt.Encoding, marked, "utf-8"))
	firstLine, _, _ := bytes.Cut(head, []byte("\n"))
	switch {
	case err != nil:
		return nil, err
	case marked != "" && marked != cmp.Or(text.Name, "utf-8"):
		return nil, refuse("the file begins with the byte-order mark of %s: leave out --encoding. If "+
			"it was loaded with that flag before, --from-line N avoids loading its rows again", marked)
	case opt.Encoding != "" || text.Name != "":
		return text, nil
	case marked == "" && bytes.IndexByte(firstLine, 0) >= 0: // NUL is valid UTF-8
		return nil, refuse("line 1 has NUL bytes: if the file is UTF-16 without a byte-order mark, " +
			"use --encoding utf-16le or --encoding utf-16be")
	}
	return text, checkUTF8(file, size)
}

// checkUTF8 validates the characters that begin in the first size bytes.
func checkUTF8(in io.Reader, size int64) error {
	var valid lineCounter
	n, err := io.CopyN(&valid, transform.NewReader(in, encoding.UTF8Validator), size)
	switch {
	case n == size || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		return nil
	case errors.Is(err, encoding.ErrInvalidUTF8):
		return refuse("line %d is not UTF-8: if the file has another encoding, name it, as in "+
			"--encoding windows-1252; otherwise correct that line", valid+1).
			orLikely(func(o *Options) { o.Encoding = "windows-1252" })
	}
	return fmt.Errorf("read the file: %w", err)
}

// lineCounter counts the line feeds that are written to it.
type lineCounter int

func (c *lineCounter) Write(p []byte) (int, error) {
	*c += lineCounter(bytes.Count(p, []byte("\n")))
	return len(p), nil
}

// Reader converts a file to UTF-8 and strips its byte-order mark. Invalid sequences of another
// encoding become U+FFFD. Those of UTF-8 are left for the reader of rows to report.
func (t *Text) Reader(in io.Reader) io.Reader {
	return transform.NewReader(in, unicode.BOMOverride(t.decoder()))
}

// Continuation is like Reader for a later part of a file, which has no byte-order mark.
func (t *Text) Continuation(in io.Reader) io.Reader { return transform.NewReader(in, t.decoder()) }

func (t *Text) decoder() transform.Transformer {
	return cmp.Or(t.encoding, encoding.Nop).NewDecoder()
}

// SkipBOM returns a reader that skips a leading UTF-8 byte-order mark. Unlike Text.Reader, it
// converts nothing.
func SkipBOM(in io.Reader) io.Reader { return &bomSkipper{in: in} }

type bomSkipper struct {
	in   io.Reader
	head []byte
	seen bool
}

func (u *bomSkipper) Read(p []byte) (int, error) {
	if !u.seen {
		u.seen = true
		head := make([]byte, 3)
		n, err := io.ReadFull(u.in, head)
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return 0, err
		}
		u.head = bytes.TrimPrefix(head[:n], []byte("\ufeff"))
	}
	if len(u.head) > 0 {
		n := copy(p, u.head)
		u.head = u.head[n:]
		return n, nil
	}
	return u.in.Read(p)
}
