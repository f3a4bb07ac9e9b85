package parquetfile

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"weir/internal/fuzztest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func encode(v any) []byte { return must(thrift.Marshal(new(thrift.CompactProtocol), v)) }

func assemble(pages, footer []byte) []byte {
	b := slices.Concat([]byte("PAR1"), pages, footer)
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(footer))), "PAR1"...)
}

func valid[T any](v T) thrift.Null[T] { return thrift.Null[T]{V: v, Valid: true} }

// nested returns the schema of one optional integer at the given depth.
func nested(depth int) []format.SchemaElement {
	group := format.SchemaElement{
		Name: "g", NumChildren: valid[int32](1), RepetitionType: valid(format.Required),
	}
	return append(slices.Repeat([]format.SchemaElement{group}, depth), format.SchemaElement{
		Name: "n", Type: valid(format.Int32), RepetitionType: valid(format.Optional),
	})
}

// onePage returns a file with one optional integer column, which has one page.
func onePage(
	codec format.CompressionCodec, size, values int32, e format.Encoding, body string,
) []byte {
	page := append(encode(&format.PageHeader{
		UncompressedPageSize: size, CompressedPageSize: int32(len(body)),
		DataPageHeader: valid(format.DataPageHeader{
			NumValues: values, Encoding: e, DefinitionLevelEncoding: format.RLE,
		}),
	}), body...)
	chunk := format.ColumnChunk{MetaData: format.ColumnMetaData{
		Type: format.Int32, Codec: codec, DataPageOffset: 4, TotalCompressedSize: int64(len(page)),
		Encoding: []format.Encoding{e}, PathInSchema: []string{"n"},
	}}
	return assemble(page, encode(&format.FileMetaData{
		Schema: nested(1), NumRows: 1,
		RowGroups: []format.RowGroup{{Columns: []format.ColumnChunk{chunk}, NumRows: 1}},
	}))
}

func open(file []byte) (*File, error) { return Open(bytes.NewReader(file), int64(len(file))) }

func free(int, int) error { return nil }

const (
	oneNull    = "\x02\x00\x00\x00\x02\x00"
	manyNulls  = "\x06\x00\x00\x00\xfe\xff\xff\xff\x0f\x00" // 2^31 - 1
	manyDeltas = "\x80\x01\x04\xff\xff\xff\xff\x07\x00"
)

func TestStatedSizesDoNotExhaustMemory(t *testing.T) {
	deep := func(depth int) []byte {
		return assemble(nil, encode(&format.FileMetaData{
			Schema: nested(depth), RowGroups: []format.RowGroup{},
		}))
	}
	for _, c := range []struct {
		file []byte
		want string
	}{
		{assemble(nil, []byte("\x29\xfc\xff\xff\xff\xff\x07\x00")), "footer is damaged"}, // a long list
		{assemble(nil, bytes.Repeat([]byte{0x1c}, 1<<20)), "footer is damaged"},          // deep structs
		{deep(parquet.MaxColumnDepth), ""},
		{deep(parquet.MaxColumnDepth + 1), "nested more than 255 deep"},
		{deep(100_000), "nested more than 255 deep"},
		{onePage(0, MaxPageBytes, MaxPageValues, format.Plain, oneNull), ""},
		{onePage(0, MaxPageBytes+1, 1, format.Plain, oneNull), "bytes, more than 268435456"},
		{onePage(0, 6, MaxPageValues+1, format.Plain, oneNull), "values, more than 268435456"},
		{onePage(0, -1, 1, format.Plain, oneNull), "negative size"},
		{onePage(0, 6, 1, format.Plain, oneNull)[:40], "may be incomplete"},
	} {
		fuzztest.Bounded(t, len(c.file), func() {
			_, err := open(c.file)
			if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

func TestPagesThatExpandBeyondTheirHeaderAreRefused(t *testing.T) {
	zeros := func(codec compress.Codec) string {
		return string(must(codec.Encode(nil, append([]byte(oneNull), make([]byte, 32<<20)...))))
	}
	if err := must(open(onePage(0, 6, 1, format.Plain, oneNull))).ValidatePages(free); err != nil {
		t.Fatal(err)
	}
	for name, file := range map[string][]byte{
		"levels":  onePage(0, 10, 1, format.Plain, manyNulls),
		"indexes": onePage(0, 13, 1, format.RLEDictionary, oneNull+"\x01"+manyNulls[4:]),
		"deltas":  onePage(0, 15, 1, format.DeltaBinaryPacked, oneNull+manyDeltas),
		"snappy":  onePage(format.Snappy, 6, 1, format.Plain, zeros(&parquet.Snappy)),
		"zstd":    onePage(format.Zstd, 6, 1, format.Plain, zeros(&parquet.Zstd)),
		"gzip":    onePage(format.Gzip, 6, 1, format.Plain, zeros(&parquet.Gzip)),
	} {
		fuzztest.Bounded(t, 0, func() {
			if must(open(file)).ValidatePages(free) == nil {
				t.Errorf("%s: accepted", name)
			}
		})
	}
}

// written returns files from the library's writer, with each codec and version of pages.
func written() (files [][]byte) {
	type row struct {
		ID   int64
		Name *string `parquet:",dict"`
		On   bool
		Tags []int32 `parquet:",list"`
	}
	name := strings.Repeat("long statistics ", 100)
	for _, codec := range []compress.Codec{
		&parquet.Uncompressed, &parquet.Snappy, &parquet.Zstd, &parquet.Gzip,
	} {
		for version := 1; version <= 2; version++ {
			var b bytes.Buffer
			err := parquet.Write(&b, []row{{1, &name, true, []int32{1, 2}}, {}}, parquet.Compression(codec),
				parquet.DataPageVersion(version), parquet.DataPageStatistics(true))
			files = append(files, must(b.Bytes(), err))
		}
	}
	return files
}

func TestWrittenFilesAreValid(t *testing.T) {
	for i, file := range written() {
		total := 0
		err := must(open(file)).ValidatePages(func(values, _ int) error {
			total += values
			return nil
		})
		if err != nil || total != 10 { // 9 in the rows, and 1 in the dictionary
			t.Errorf("file %d: %d values, %v", i, total, err)
		}
	}
}
