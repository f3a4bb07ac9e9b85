package fileio

import (
	"archive/zip"
	"fmt"
	"io"
)

const (
	// maxRatio is how many bytes a packed one may stand for. Tables that programs write have up to
	// 100; what has more is made to fill memory or disks.
	maxRatio = 500
	// anyway is how many bytes are unpacked whatever they were packed to.
	anyway = 16 << 20
)

// Member opens a file of an archive.
func Member(f *zip.File) (io.ReadCloser, error) {
	in, err := f.Open()
	if err != nil {
		return nil, fmt.Errorf("unpack %q: %w", f.Name, err)
	}
	return struct {
		io.Reader
		io.Closer
	}{&limited{in: in, packed: func() int64 { return int64(f.CompressedSize64) }}, in}, nil
}

// limited ends where a file has far more bytes than it was packed to.
type limited struct {
	in     io.Reader
	packed func() int64
	n      int64
}

func (l *limited) Read(p []byte) (int, error) {
	n, err := l.in.Read(p)
	l.n += int64(n)
	if l.n > anyway && l.n/maxRatio > l.packed() {
		return 0, fmt.Errorf("each byte of the packed file stands for more than %d: it is no table, or "+
			"unpack it first", maxRatio)
	}
	return n, err
}

// counted counts what is read of a packed file.
type counted struct {
	in io.Reader
	n  int64
}

func (c *counted) Read(p []byte) (int, error) {
	n, err := c.in.Read(p)
	c.n += int64(n)
	return n, err
}
