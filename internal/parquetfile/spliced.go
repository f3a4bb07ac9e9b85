package parquetfile

import (
	"bytes"
	"errors"
	"io"
	"sort"
)

// splicedFile is a sequence of sections that reads as one file.
type splicedFile struct {
	parts  []*io.SectionReader
	starts []int64
	size   int64
}

func (s *splicedFile) add(in io.ReaderAt, at, size int64) {
	s.parts, s.starts = append(s.parts, io.NewSectionReader(in, at, size)), append(s.starts, s.size)
	s.size += size
}

func (s *splicedFile) addBytes(b []byte) { s.add(bytes.NewReader(b), 0, int64(len(b))) }

func (s *splicedFile) ReadAt(p []byte, at int64) (n int, err error) {
	i := sort.Search(len(s.starts), func(i int) bool { return s.starts[i] > at }) - 1
	for ; i >= 0 && i < len(s.parts) && n < len(p); i++ {
		got, err := s.parts[i].ReadAt(p[n:], at+int64(n)-s.starts[i])
		if n += got; err != nil && !errors.Is(err, io.EOF) {
			return n, err
		}
	}
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}
