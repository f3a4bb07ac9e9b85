package fileio

import (
	"archive/zip"
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"
)

// Decompress returns a reader for the contents of a file from its beginning. It decompresses gzip,
// zstd, bzip2 and zip, which it recognises by their magic numbers rather than by file name. It can
// be called repeatedly for the same file.
func Decompress(in io.ReaderAt) (io.Reader, error) {
	all := &countingReader{in: io.NewSectionReader(in, 0, math.MaxInt64)}
	r := bufio.NewReaderSize(all, 64<<10)
	head, err := r.Peek(4)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("read the file: %w", err)
	}
	var out io.Reader
	switch {
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		out, err = gzip.NewReader(r)
	case bytes.HasPrefix(head, []byte("\x28\xb5\x2f\xfd")):
		var d *zstd.Decoder
		d, err = zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(256<<20))
		out = d
	case bytes.HasPrefix(head, []byte("BZh")):
		out = bzip2.NewReader(r)
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		out, err = openSingleMember(in)
		if err == nil {
			return out, nil
		}
	default:
		return r, nil
	}
	if err != nil {
		return nil, fmt.Errorf("unpack the file: %w", err)
	}
	return &ratioLimiter{in: out, compressedSize: func() int64 { return all.n }}, nil
}

// IsCompressed reports whether a file is compressed.
func IsCompressed(in io.ReaderAt) bool {
	head := make([]byte, 4)
	n, err := in.ReadAt(head, 0)
	for _, mark := range []string{"\x1f\x8b", "\x28\xb5\x2f\xfd", "BZh", "PK\x03\x04"} {
		if bytes.HasPrefix(head[:n], []byte(mark)) {
			return true
		}
	}
	return err != nil && !errors.Is(err, io.EOF)
}

// IsWorkbook reports whether an archive is an Excel workbook.
func IsWorkbook(z *zip.Reader) bool {
	return slices.ContainsFunc(z.File, func(f *zip.File) bool {
		name := strings.ToLower(f.Name)
		return name == "xl/workbook.xml" || name == `xl\workbook.xml`
	})
}

// isTable reports whether a file is a workbook or Parquet file.
func isTable(in io.ReaderAt) bool {
	head := make([]byte, 5)
	n, _ := in.ReadAt(head, 0) // the next read reports an error
	if bytes.HasPrefix(head, []byte("PK\x03\x04")) {
		z, err := Archive(in)
		return err == nil && IsWorkbook(z)
	}
	// A line may begin with PAR1 too, but a Thrift structure begins with a control character.
	return n == len(head) && string(head[:4]) == "PAR1" && head[4] == 0x15 ||
		bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0"))
}

// Archive opens a zip archive.
func Archive(in io.ReaderAt) (*zip.Reader, error) {
	size, err := Size(in)
	if err != nil {
		return nil, err
	}
	return zip.NewReader(in, size)
}

// openSingleMember opens the only file in a zip archive, ignoring directories and the metadata that
// macOS adds.
func openSingleMember(in io.ReaderAt) (io.Reader, error) {
	z, err := Archive(in)
	if err != nil {
		return nil, err
	}
	files := slices.DeleteFunc(slices.Clone(z.File), func(f *zip.File) bool {
		return strings.HasPrefix(f.Name, "__MACOSX/") || strings.HasSuffix(f.Name, "/") ||
			strings.HasSuffix(f.Name, ".DS_Store")
	})
	if len(files) != 1 {
		return nil, fmt.Errorf("the archive has %d files, not 1", len(files))
	}
	return Member(files[0])
}

// Size returns the size of a file in bytes.
func Size(in io.ReaderAt) (int64, error) {
	switch in := in.(type) {
	case interface{ Size() int64 }:
		return in.Size(), nil
	case interface{ Stat() (fs.FileInfo, error) }:
		info, err := in.Stat()
		if err != nil {
			return 0, err
		}
		return info.Size(), nil
	}
	return 0, errors.New("the size of the archive is not known")
}
