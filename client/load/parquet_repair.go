package load

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"sort"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// This file checks the pages of a Parquet file, and works around two kinds of valid file that the
// library refuses: those with a metadata key that has no value, and those with a version 2 data
// page that has no values to decompress. The library reads a corrected view of the file.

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

// openRepaired opens a Parquet file, unless it has pages that could exhaust memory.
func openRepaired(in io.ReaderAt, size int64) (*parquet.File, error) {
	view := &splicedFile{}
	open := func() (*parquet.File, error) {
		return parquet.OpenFile(view, size, parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true))
	}
	view.add(in, 0, size)
	file, err := open()
	if err != nil {
		if footer := footerWithoutKeyValues(in, size); footer != nil {
			view = &splicedFile{}
			view.add(in, 0, size-int64(len(footer)))
			view.addBytes(footer)
			file, err = open()
		}
	}
	if err != nil {
		return nil, fmt.Errorf("the Parquet file cannot be read: %w", err)
	}
	groups := file.Metadata().RowGroups
	for _, group := range groups {
		for i := range group.Columns {
			chunk := &group.Columns[i].MetaData
			switch {
			case group.NumRows == 0:
			case chunk.Codec == format.Lz4Raw: // the LZ4 decoder loops forever on a corrupt page
				err = errors.New("the Parquet file is compressed by LZ4: write it with Snappy or Zstandard")
			case chunk.Codec != groups[0].Columns[i].MetaData.Codec: // the library uses the first
				err = errors.New("the row groups of the Parquet file are compressed in different ways: " +
					"write it again with one codec")
			default:
				err = checkPages(in, chunk, view)
			}
			if err != nil {
				return nil, err
			}
		}
	}
	return file, nil
}

// checkPages checks the sizes of the pages of a column chunk. If the chunk has empty data pages, it
// appends a copy to view in which they are marked as uncompressed, and points the chunk to it.
func checkPages(in io.ReaderAt, chunk *format.ColumnMetaData, view *splicedFile) error {
	var compact thrift.CompactProtocol
	at := chunk.DataPageOffset
	if chunk.DictionaryPageOffset > 0 {
		at = min(at, chunk.DictionaryPageOffset)
	}
	copied, end, start := at, at+chunk.TotalCompressedSize, view.size
	for at < end {
		from := &countingReader{in: io.NewSectionReader(in, at, math.MaxInt64-at)}
		r := bufio.NewReaderSize(from, 512)
		var page format.PageHeader
		if err := thrift.NewDecoder(compact.NewReader(r)).Decode(&page); err != nil {
			return fmt.Errorf("the Parquet file is damaged: %w", err)
		}
		if page.UncompressedPageSize > maxPage || page.CompressedPageSize > maxPage ||
			page.CompressedPageSize < 0 {
			return fmt.Errorf("the Parquet file has a page of %d bytes, more than %d: write it with "+
				"smaller pages", max(page.UncompressedPageSize, page.CompressedPageSize), maxPage)
		}
		body := at + from.n - int64(r.Buffered())
		if v2 := &page.DataPageHeaderV2.V; page.DataPageHeaderV2.Valid &&
			(!v2.IsCompressed.Valid || v2.IsCompressed.V) &&
			page.CompressedPageSize == v2.DefinitionLevelsByteLength+v2.RepetitionLevelsByteLength {
			v2.IsCompressed = thrift.Null[bool]{Valid: true}
			header, err := thrift.Marshal(&compact, &page)
			if err != nil {
				return err
			}
			view.add(in, copied, at-copied)
			view.addBytes(header)
			copied = body
		}
		at = body + int64(page.CompressedPageSize)
	}
	if view.size > start {
		view.add(in, copied, max(0, end-copied))
		if chunk.DictionaryPageOffset > 0 {
			chunk.DataPageOffset += start - chunk.DictionaryPageOffset
			chunk.DictionaryPageOffset = start
		} else {
			chunk.DataPageOffset = start
		}
		chunk.TotalCompressedSize = view.size - start
	}
	return nil
}

type countingReader struct {
	in io.Reader
	n  int64
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.in.Read(p)
	c.n += int64(n)
	return n, err
}

// footerWithoutKeyValues returns the end of a file, from its footer on, in which the library skips
// the key-value metadata. It returns nil if the footer is damaged.
func footerWithoutKeyValues(in io.ReaderAt, size int64) []byte {
	const trailer = 8 // the length of the footer and the magic number
	var length [4]byte
	if _, err := in.ReadAt(length[:], size-trailer); err != nil {
		return nil
	}
	n := int64(binary.LittleEndian.Uint32(length[:])) + trailer
	if n > min(size, maxPage) {
		return nil
	}
	footer := make([]byte, n)
	if got, _ := in.ReadAt(footer, size-n); got < len(footer) {
		return nil
	}
	r := new(thrift.CompactProtocol).NewReaderFromBytes(bytes.Clone(footer))
	if hideKeyValues(r, footer, thrift.STRUCT, "") != nil {
		return nil
	}
	return footer
}

// maxThriftPath bounds the nesting of a footer.
const maxThriftPath = 64

// hideKeyValues reads a value of the Thrift compact protocol, whose path is a list of field IDs. In
// footer, it changes the type of the lists of key-value metadata to that of a set. Sets are encoded
// in the same way, and a decoder skips a field of an unexpected type.
func hideKeyValues(r thrift.Reader, footer []byte, t thrift.Type, path string) (err error) {
	switch {
	case len(path) > maxThriftPath:
		return errors.ErrUnsupported
	case t == thrift.TRUE || t == thrift.FALSE || t == thrift.I8:
		_, err = r.ReadInt8()
	case t == thrift.I16 || t == thrift.I32 || t == thrift.I64:
		_, err = r.ReadInt64()
	case t == thrift.DOUBLE:
		_, err = r.ReadFloat64()
	case t == thrift.BINARY:
		_, err = r.ReadBytes()
	case t == thrift.LIST:
		var list thrift.List
		list, err = r.ReadList()
		for i := int32(0); i < list.Size && err == nil; i++ {
			err = hideKeyValues(r, footer, list.Type, path+"[]")
		}
	case t == thrift.STRUCT:
		for id := int16(0); err == nil; {
			at := r.BytesRead()
			field, failed := r.ReadField()
			if failed != nil || field.Type == thrift.STOP {
				return failed
			}
			if field.Delta {
				field.ID += id
			}
			id = field.ID
			inner := fmt.Sprint(path, ".", id)
			if field.Type == thrift.LIST && (inner == ".5" || inner == ".4[].1[].3.8") {
				footer[at] += byte(thrift.SET - thrift.LIST)
			}
			if field.Type != thrift.TRUE && field.Type != thrift.FALSE { // the type is their value
				err = hideKeyValues(r, footer, field.Type, inner)
			}
		}
	default:
		err = errors.ErrUnsupported
	}
	return err
}
