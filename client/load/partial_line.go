package load

import (
	"bytes"
	"errors"
	"fmt"
	"io"
)

// PendingLine returns the number of the last line if it was held back because it may be incomplete,
// and 0 otherwise.
func (f *File) PendingLine() int { return f.pendingLine }

// holdPartialLine excludes the last line if it is unterminated and is not the only line.
func (f *File) holdPartialLine() error {
	text, err := f.characters()
	if err != nil {
		return err
	}
	buf := make([]byte, 64<<10)
	lines, begin, at, last := 1, int64(0), int64(0), byte('\n')
	for {
		n, err := text.Read(buf)
		part := buf[:n]
		lines += bytes.Count(part, []byte{'\n'})
		if bytes.IndexByte(part, '\r') >= 0 {
			lines += bytes.Count(part, []byte{'\r'}) - bytes.Count(part, []byte("\r\n"))
		}
		if n > 0 {
			if last == '\r' && part[0] == '\n' {
				lines--
			}
			last = part[n-1]
		}
		if end := bytes.LastIndexAny(part, "\r\n"); end >= 0 {
			begin = at + int64(end) + 1
		}
		at += int64(n)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return fmt.Errorf("read the file: %w", err)
		}
	}
	if last != '\n' && last != '\r' && begin > 0 {
		f.limit, f.pendingLine = begin, lines
	}
	return nil
}

// endsWithinLine reports whether a file of the given size lacks a final line feed, which takes two
// bytes in UTF-16.
func endsWithinLine(in io.ReaderAt, size int64) bool {
	last := make([]byte, min(size, 2))
	n, _ := in.ReadAt(last, size-int64(len(last))) // the load reports a failure
	return n > 0 && !bytes.HasSuffix(bytes.TrimSuffix(last[:n], []byte{0}), []byte{'\n'})
}
