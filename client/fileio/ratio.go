package fileio

import (
	"archive/zip"
	"fmt"
	"io"
)

const (
	// maxRatio is the maximum compression ratio, which protects against decompression bombs. Real
	// tabular data reaches about 100.
	maxRatio = 500
	// ratioExemptBytes is the amount of output that is allowed regardless of the ratio.
	ratioExemptBytes = 16 << 20
)

// Member opens a file in a zip archive.
func Member(f *zip.File) (io.ReadCloser, error) {
	in, err := f.Open()
	if err != nil {
		return nil, fmt.Errorf("unpack %q: %w", f.Name, err)
	}
	return struct {
			io.Reader
			io.Closer
		}{&ratioLimiter{in: in, compressedSize: func() int64 { return int64(f.CompressedSize64) }}, in},
		nil
}

// ratioLimiter is a reader that fails when the compression ratio exceeds maxRatio.
type ratioLimiter struct {
	in             io.Reader
	compressedSize func() int64
	n              int64
}

func (l *ratioLimiter) Read(p []byte) (int, error) {
	n, err := l.in.Read(p)
	l.n += int64(n)
	if l.n > ratioExemptBytes && l.n/maxRatio > l.compressedSize() {
		return 0, fmt.Errorf("the compression ratio of the file exceeds the fixed limit of %d: "+
			"unpack it first", maxRatio)
	}
	return n, err
}

// countingReader counts the bytes read from a compressed file.
type countingReader struct {
	in io.Reader
	n  int64
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.in.Read(p)
	c.n += int64(n)
	return n, err
}
