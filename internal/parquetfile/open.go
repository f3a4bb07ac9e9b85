package parquetfile

import (
	"errors"
	"fmt"
	"io"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// MaxPageBytes is the maximum size of a page, and of the footer. Typical pages have 1 MiB.
const MaxPageBytes = 256 << 20

// File is an open Parquet file.
type File struct {
	*parquet.File
	view *splicedFile // the offsets of column chunks refer to it
}

// Open opens a Parquet file, unless its footer or its page headers state sizes that could exhaust
// memory.
func Open(in io.ReaderAt, size int64) (*File, error) {
	footer, err := readFooter(in, size)
	if err != nil {
		return nil, fmt.Errorf("the Parquet file cannot be read: %w", err)
	}
	f := &File{view: &splicedFile{}}
	f.view.add(in, 0, size-int64(len(footer)))
	f.view.addBytes(footer)
	f.File, err = parquet.OpenFile(f.view, size,
		parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true))
	if err != nil {
		return nil, fmt.Errorf("the Parquet file cannot be read: %w", err)
	}
	groups := f.Metadata().RowGroups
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
				err = f.repairChunk(in, chunk)
			}
			if err != nil {
				return nil, err
			}
		}
	}
	return f, nil
}

// repairChunk validates the page headers of a column chunk. If the chunk has empty data pages, it
// appends a copy to the view in which they are marked as uncompressed, and points the chunk to it.
func (f *File) repairChunk(in io.ReaderAt, chunk *format.ColumnMetaData) error {
	copied, end := extent(chunk)
	start := f.view.size
	err := eachPage(in, chunk, func(p *page) error {
		v2 := &p.DataPageHeaderV2.V
		if !p.DataPageHeaderV2.Valid || !p.compressed() ||
			p.CompressedPageSize != v2.DefinitionLevelsByteLength+v2.RepetitionLevelsByteLength {
			return nil
		}
		v2.IsCompressed = thrift.Null[bool]{Valid: true}
		header, err := thrift.Marshal(new(thrift.CompactProtocol), &p.PageHeader)
		f.view.add(in, copied, p.start-copied)
		f.view.addBytes(header)
		copied = p.body
		return err
	})
	if err != nil || f.view.size == start {
		return err
	}
	f.view.add(in, copied, max(0, end-copied))
	if chunk.DictionaryPageOffset > 0 {
		chunk.DataPageOffset += start - chunk.DictionaryPageOffset
		chunk.DictionaryPageOffset = start
	} else {
		chunk.DataPageOffset = start
	}
	chunk.TotalCompressedSize = f.view.size - start
	return nil
}
