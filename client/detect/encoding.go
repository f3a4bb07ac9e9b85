package detect

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text is the character encoding of a file.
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

// FindText detects the encoding from the first size bytes of a file.
func FindText(in io.Reader, size int64, opt Options) (*Text, error) {
	if opt.Encoding != "" {
		return encodingByName(opt.Encoding)
	}
	in = io.LimitReader(in, size)
	buf := make([]byte, 256<<10)
	line, kept, first := 1, 0, true
	for {
		n, err := io.ReadFull(in, buf[kept:])
		text, last := buf[:kept+n], err != nil
		if last && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return nil, fmt.Errorf("read the file: %w", err)
		}
		if first {
			if t := utf16(text); t != nil {
				return t, nil
			}
		}
		first = false
		if !utf8.Valid(text) {
			at := firstInvalid(text)
			if last || at+utf8.UTFMax <= len(text) {
				if last && size > 0 && !utf8.FullRune(text[at:]) && in.(*io.LimitedReader).N == 0 {
					return &Text{}, nil // the last character is cut off by the end of the sample
				}
				return nil, notUTF8(text, at, line)
			}
			line += bytes.Count(text[:at], []byte("\n"))
			kept = copy(buf, text[at:])
			continue
		}
		if last {
			return &Text{}, nil
		}
		line, kept = line+bytes.Count(text, []byte("\n")), 0
	}
}

// utf16 recognises UTF-16 by its byte-order mark, or by a NUL in every second byte.
func utf16(text []byte) *Text {
	little := &Text{"utf-16le", unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)}
	big := &Text{"utf-16be", unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)}
	switch {
	case bytes.HasPrefix(text, []byte("\xff\xfe")):
		return little
	case bytes.HasPrefix(text, []byte("\xfe\xff")):
		return big
	case len(text) < 4:
		return nil
	}
	var nuls [2]int
	head := text[:min(len(text), 64)&^1]
	for i, c := range head {
		if c == 0 {
			nuls[i%2]++
		}
	}
	switch {
	case nuls[0] == 0 && nuls[1] > len(head)/4:
		return little
	case nuls[1] == 0 && nuls[0] > len(head)/4:
		return big
	}
	return nil
}

// firstInvalid returns the offset of the first invalid UTF-8 sequence, or len(text).
func firstInvalid(text []byte) int {
	for at := 0; at < len(text); {
		r, n := utf8.DecodeRune(text[at:])
		if r == utf8.RuneError && n == 1 {
			return at
		}
		at += n
	}
	return len(text)
}

// notUTF8 returns the error for an invalid byte. Where plausible, it shows the surrounding word
// decoded as Windows-1252.
func notUTF8(text []byte, at, line int) error {
	line += bytes.Count(text[:at], []byte("\n"))
	if mostlyUTF8(text) {
		return refuse("line %d: byte 0x%02x is not UTF-8, but the rest of the file is: correct "+
			"this character", line, text[at])
	}
	from := bytes.LastIndexAny(text[:at], ",;\t|\"\r\n") + 1
	to := at + bytes.IndexAny(append(text[at:min(len(text), at+40):min(len(text), at+40)], '\n'),
		",;\t|\"\r\n")
	from = max(from, at-40)
	word, _ := charmap.Windows1252.NewDecoder().Bytes(text[from:to])
	for _, c := range []byte{0x81, 0x8d, 0x8f, 0x90, 0x9d} {
		if bytes.IndexByte(text[from:to], c) >= 0 {
			return refuse("line %d: byte 0x%02x is not UTF-8: use --encoding, such as windows-1251 or gbk",
				line, text[at])
		}
	}
	return refuse("line %d: byte 0x%02x is not UTF-8: if this should read %q, use --encoding "+
		"windows-1252, otherwise the encoding of the file", line, text[at], word).
		orLikely(func(o *Options) { o.Encoding = "windows-1252" })
}

// mostlyUTF8 reports whether text has more valid multi-byte characters than invalid bytes.
func mostlyUTF8(text []byte) bool {
	good, bad := 0, 0
	for at := 0; at < len(text); {
		r, n := utf8.DecodeRune(text[at:])
		if n > 1 {
			good++
		} else if r == utf8.RuneError {
			bad++
		}
		at += n
	}
	return good > bad
}

// Reader returns a reader that converts in to UTF-8 and strips a byte-order mark. The conversion
// replaces invalid sequences with U+FFFD.
func (t *Text) Reader(in io.Reader) io.Reader {
	if t.encoding != nil {
		in = transform.NewReader(in, t.encoding.NewDecoder())
	}
	return SkipBOM(in)
}

// SkipBOM returns a reader that skips a leading UTF-8 byte-order mark.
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
