package parquetfile

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// MaxPageValues is the maximum number of values in a page, counting NULLs.
const MaxPageValues = 1 << 28

// page is the header of a page, with the offsets of the header and of the body.
type page struct {
	format.PageHeader
	start, body int64
}

func (p *page) values() int {
	return int(max(p.DataPageHeader.V.NumValues, p.DataPageHeaderV2.V.NumValues,
		p.DictionaryPageHeader.V.NumValues))
}

// compressed reports whether the codec of the column applies to the page.
func (p *page) compressed() bool {
	flag := p.DataPageHeaderV2.V.IsCompressed
	return p.Type != format.DataPageV2 || !flag.Valid || flag.V
}

// extent returns the offsets between which the library reads the pages of a column chunk.
func extent(chunk *format.ColumnMetaData) (start, end int64) {
	start = cmp.Or(chunk.DictionaryPageOffset, chunk.DataPageOffset)
	return start, start + chunk.TotalCompressedSize
}

// eachPage validates the page headers of a column chunk, and calls visit with each.
func eachPage(in io.ReaderAt, chunk *format.ColumnMetaData, visit func(*page) error) error {
	at, end := extent(chunk)
	if at < 0 || end < at {
		return errors.New("the Parquet file is damaged: a column has a negative offset or size")
	}
	for at < end {
		p, err := readPageHeader(in, at)
		switch size := max(p.UncompressedPageSize, p.CompressedPageSize); {
		case err != nil:
			return fmt.Errorf("the Parquet file is damaged: the page header at byte %d: %w", at, err)
		case size > MaxPageBytes:
			return fmt.Errorf("the Parquet file has a page of %d bytes, more than %d: write it with "+
				"smaller pages", size, MaxPageBytes)
		case p.values() > MaxPageValues:
			return fmt.Errorf("the Parquet file has a page of %d values, more than %d: write it with "+
				"smaller pages", p.values(), MaxPageValues)
		}
		if err := visit(&p); err != nil {
			return err
		}
		at = p.body + int64(p.CompressedPageSize)
	}
	return nil
}

// readPageHeader reads ever more bytes, because a header does not state its length.
func readPageHeader(in io.ReaderAt, at int64) (p page, err error) {
	for size := 512; ; size *= 8 {
		b := make([]byte, size)
		got, err := in.ReadAt(b, at)
		if err != nil && !errors.Is(err, io.EOF) {
			return p, err
		}
		n, err := scanStruct(b[:got], func([]int16, int) {})
		truncated := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
		if truncated && got == size && size < MaxPageBytes/8 {
			continue
		}
		if err == nil {
			err = thrift.Unmarshal(new(thrift.CompactProtocol), b[:n], &p.PageHeader)
		}
		if err == nil && min(p.CompressedPageSize, p.UncompressedPageSize) < 0 {
			err = errors.New("it has a negative size")
		}
		p.start, p.body = at, at+int64(n)
		return p, err
	}
}
