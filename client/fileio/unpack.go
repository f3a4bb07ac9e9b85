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

// FORMER PACKAGE unpack reads files as they are or packed by gzip, zstd, bzip2 or zip.
//
//	a file -> Open -> its text
//
// How a file is packed is known by how it begins, never by its name.

// OpenUnpack opens the bytes of a file from the first on, decompressed if it is compressed: that is
// known by how it begins, never by its name. It can be opened several times.
func OpenUnpack(in io.ReaderAt) (io.Reader, error) {
	all := &counted{in: io.NewSectionReader(in, 0, math.MaxInt64)}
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
		out, err = unzipped(in)
		if err == nil {
			return out, nil
		}
	default:
		return r, nil
	}
	if err != nil {
		return nil, fmt.Errorf("unpack the file: %w", err)
	}
	return &limited{in: out, packed: func() int64 { return all.n }}, nil
}

// Packed reports whether a file is compressed.
func Packed(in io.ReaderAt) bool {
	head := make([]byte, 4)
	n, err := in.ReadAt(head, 0)
	for _, mark := range []string{"\x1f\x8b", "\x28\xb5\x2f\xfd", "BZh", "PK\x03\x04"} {
		if bytes.HasPrefix(head[:n], []byte(mark)) {
			return true
		}
	}
	return err != nil && !errors.Is(err, io.EOF)
}

// Archive opens a zip archive.
func Archive(in io.ReaderAt) (*zip.Reader, error) {
	size, err := Size(in)
	if err != nil {
		return nil, err
	}
	return zip.NewReader(in, size)
}

// unzipped opens the file in an archive that has one, beside those that a Mac adds.
func unzipped(in io.ReaderAt) (io.Reader, error) {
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

// Size returns how many bytes a file has.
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
