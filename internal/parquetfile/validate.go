package parquetfile

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"io"
	"math/bits"

	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
)

// runPadding is how many values the runs of a page may have in excess. Writers fill up the last
// bit-packed run, DuckDB to 256 values.
const runPadding = 1024

//lint:ignore SA1019 Spark and others still write this encoding
const oldDictionary = format.PlainDictionary

var errPage = errors.New("the Parquet file has a page that is damaged, or has an unusual encoding")

// ValidatePages checks that no page decodes to more than its header states, and calls charge with
// the size of each before it reads it. It accepts only the common codecs and encodings, whose
// expansion it can bound: Snappy, Zstandard and gzip; plain values, dictionaries and runs.
func (f *File) ValidatePages(charge func(values, bytes int) error) error {
	columns := leaves(f.Root(), nil)
	for _, group := range f.Metadata().RowGroups {
		for i := range group.Columns {
			c, chunk := columns[i], &group.Columns[i].MetaData
			if chunk.Codec != f.Metadata().RowGroups[0].Columns[i].MetaData.Codec {
				return errPage
			}
			width := 0
			if c.Type().Kind() == parquet.FixedLenByteArray {
				width = min(max(c.Type().Length(), 0), MaxPageBytes)
			}
			err := eachPage(f.view, chunk, func(p *page) error {
				size := max(int64(p.UncompressedPageSize), int64(p.values())*int64(width))
				if size > MaxPageBytes || p.body+int64(p.CompressedPageSize) > f.view.size {
					return errPage
				}
				if err := charge(p.values(), int(size)); err != nil {
					return err
				}
				body := make([]byte, p.CompressedPageSize)
				if readFull(f.view, body, p.body) != nil || !p.valid(c, chunk.Codec, body) {
					return errPage
				}
				return nil
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func leaves(c *parquet.Column, list []*parquet.Column) []*parquet.Column {
	if c.Leaf() {
		return append(list, c)
	}
	for _, inner := range c.Columns() {
		list = leaves(inner, list)
	}
	return list
}

// valid reports whether the body of a page of the column stays within the sizes in its header.
func (p *page) valid(c *parquet.Column, codec format.CompressionCodec, body []byte) bool {
	v1, v2, r := &p.DataPageHeader.V, &p.DataPageHeaderV2.V, pageReader{b: body, values: p.values()}
	repetition := bits.Len(uint(c.MaxRepetitionLevel()))
	definition := bits.Len(uint(c.MaxDefinitionLevel()))
	encoding := format.Plain
	if p.Type == format.DataPageV2 { // its levels are not compressed
		r.runs(r.cut(int(v2.RepetitionLevelsByteLength)), repetition)
		r.runs(r.cut(int(v2.DefinitionLevelsByteLength)), definition)
		encoding = v2.Encoding
	}
	if p.compressed() {
		r.decompress(codec, int(p.UncompressedPageSize))
	}
	switch p.Type {
	case format.DataPage:
		r.levels(v1.RepetitionLevelEncoding, repetition)
		r.levels(v1.DefinitionLevelEncoding, definition)
		encoding = v1.Encoding
	case format.DictionaryPage:
		if e := p.DictionaryPageHeader.V.Encoding; e != format.Plain && e != oldDictionary {
			return false
		}
	}
	switch encoding {
	case format.Plain, format.ByteStreamSplit:
	case oldDictionary, format.RLEDictionary:
		if len(r.b) > 0 {
			r.runs(r.b[1:], int(r.b[0]))
		}
	case format.RLE:
		r.levels(format.RLE, 1)
		return !r.failed && c.Type().Kind() == parquet.Boolean
	default:
		return false
	}
	return !r.failed
}

// pageReader consumes the body of a page. Its failure is sticky.
type pageReader struct {
	b      []byte
	values int
	failed bool
}

func (r *pageReader) cut(n int) (b []byte) {
	if n < 0 || n > len(r.b) {
		r.failed = true
		return nil
	}
	b, r.b = r.b[:n], r.b[n:]
	return b
}

// levels consumes runs that are preceded by their length, unless the column has no such levels.
func (r *pageReader) levels(encoding format.Encoding, width int) {
	if width == 0 {
		return
	}
	r.failed = r.failed || encoding != format.RLE
	if length := r.cut(4); length != nil {
		r.runs(r.cut(int(binary.LittleEndian.Uint32(length))), width)
	}
}

// runs counts the values in the hybrid of run-length encoding and bit packing.
func (r *pageReader) runs(b []byte, width int) {
	for left := uint64(r.values + runPadding); len(b) > 0; {
		header, n := binary.Uvarint(b)
		count, size := min(header>>1, left+1), uint64(width+7)/8
		if header&1 != 0 {
			count, size = 8*count, count*uint64(width)
		}
		if n <= 0 || count > left {
			r.failed = true
			return
		}
		if count == 0 { // the library reads no value for it
			size = 0
		}
		b, left = b[min(uint64(n)+size, uint64(len(b))):], left-count
	}
}

// decompress replaces the rest of the body by what it decompresses to, at most limit bytes.
func (r *pageReader) decompress(codec format.CompressionCodec, limit int) {
	err := errPage
	switch codec {
	case format.Uncompressed:
		return
	case format.Snappy:
		if n, invalid := snappy.DecodedLen(r.b); invalid == nil && n <= limit {
			r.b, err = snappy.Decode(nil, r.b)
		}
	case format.Zstd:
		var d *zstd.Decoder
		d, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeAllCapLimit(true))
		if err == nil {
			defer d.Close()
			r.b, err = d.DecodeAll(r.b, make([]byte, 0, limit))
		}
	case format.Gzip:
		var d *gzip.Reader
		if d, err = gzip.NewReader(bytes.NewReader(r.b)); err == nil {
			r.b, err = io.ReadAll(io.LimitReader(d, int64(limit)+1))
		}
	}
	r.failed = r.failed || err != nil || len(r.b) > limit
}
