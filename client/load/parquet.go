package load

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// This file converts Parquet files to typed CSV text:
//
//	"at","meter","kwh"
//	2026-01-31 08:00:00,"m1",0.25
//
// Strings are quoted. All other values are unquoted SQL literals that parse unambiguously as their
// type. Struct fields become columns such as address.city, and lists become arrays. Deeper nesting
// is written as #NESTED, which no column accepts.
//
// A given file must produce the same text in every release, because loaded files are recognised by
// their text.
//
// No input may cause a panic, and memory use is bounded by the page size limit, maxPage.

// maxPage is the maximum size of a page in bytes. Typical pages have 1 MiB.
const maxPage = 256 << 20

// rowsAtOnce is the number of rows that are decoded at a time.
const rowsAtOnce = 256

// parquetTable is an open Parquet file.
type parquetTable struct {
	file    *parquet.File
	columns []parquetColumn
}

// parquetColumn is a column of the generated text.
type parquetColumn struct {
	name   string
	append func(dst []byte, v parquet.Value) []byte // nil if nested too deeply
	// definition level of a list element; 0 if not a list
	listLevel  int
	valueLevel int // definition level of a non-null value
	leaves     int // number of leaf columns in the file
	quoted     bool
}

// recoverDamaged converts a panic of the Parquet library on a corrupt file into an error.
func recoverDamaged(err *error) {
	if fault := recover(); fault != nil {
		*err = fmt.Errorf("the Parquet file is damaged: %v", fault)
	}
}

// openParquet opens a Parquet file and reads its schema.
func openParquet(in io.ReaderAt, size int64) (t *parquetTable, err error) {
	defer recoverDamaged(&err)
	file, err := parquet.OpenFile(in, size, parquet.SkipPageIndex(true),
		parquet.SkipBloomFilters(true))
	if err != nil {
		return nil, fmt.Errorf("the Parquet file cannot be read: %w", err)
	}
	if err := checkPages(in, file.Metadata()); err != nil {
		return nil, err
	}
	t = &parquetTable{file: file}
	for _, c := range file.Root().Columns() {
		t.add(c, parquetColumn{})
	}
	if len(t.columns) == 0 {
		return nil, errors.New("the Parquet file has no columns")
	}
	return t, nil
}

// add adds the column for a leaf, or the columns of a group. above holds the properties inherited
// from the enclosing groups.
func (t *parquetTable) add(c *parquet.Column, above parquetColumn) {
	at := above
	if c.Optional() || c.Repeated() {
		at.valueLevel++
	}
	switch {
	case above.listLevel > 0: // "list" and "element" are not part of the name
	case c.Repeated() && above.name != "" && c.Name() != above.name:
	case above.name == "":
		at.name = c.Name()
	default:
		at.name += "." + c.Name()
	}
	if c.Repeated() {
		if above.listLevel > 0 || !c.Leaf() && (len(c.Columns()) != 1 || !c.Columns()[0].Leaf()) {
			t.columns = append(t.columns, parquetColumn{name: at.name, leaves: leaves(c)})
			return
		}
		at.listLevel = at.valueLevel
	}
	if c.Leaf() {
		at.leaves = 1
		at.append, at.quoted = formatterOf(c.Type())
		t.columns = append(t.columns, at)
		return
	}
	for _, inner := range c.Columns() {
		t.add(inner, at)
	}
}

// leaves counts the leaf columns of a group.
func leaves(c *parquet.Column) (n int) {
	if c.Leaf() {
		return 1
	}
	for _, inner := range c.Columns() {
		n += leaves(inner)
	}
	return n
}

// checkPages refuses a file with pages that could exhaust memory.
func checkPages(in io.ReaderAt, meta *format.FileMetaData) error {
	compact := thrift.CompactProtocol{}
	for _, group := range meta.RowGroups {
		for _, chunk := range group.Columns {
			m := chunk.MetaData
			if m.Codec == format.Lz4Raw { // the LZ4 decoder loops forever on a corrupt page
				return errors.New("the Parquet file is compressed by LZ4: write it with Snappy or Zstandard")
			}
			at := m.DataPageOffset
			if m.DictionaryPageOffset > 0 {
				at = min(at, m.DictionaryPageOffset)
			}
			for end := at + m.TotalCompressedSize; at < end; {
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
				at += from.n - int64(r.Buffered()) + int64(page.CompressedPageSize)
			}
		}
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

// Text returns a reader for the rows as text, preceded by a header line.
func (t *parquetTable) Text() io.Reader {
	r := &parquetReader{table: t, groups: t.file.RowGroups(), rows: make([]parquet.Row, rowsAtOnce)}
	for i, c := range t.columns {
		if i > 0 {
			r.out = append(r.out, ',')
		}
		r.out = appendQuoted(r.out, c.name)
	}
	r.out = append(r.out, '\n')
	return r
}

// parquetReader formats rows on demand.
type parquetReader struct {
	table  *parquetTable
	groups []parquet.RowGroup
	open   parquet.Rows
	rows   []parquet.Row
	out    []byte
	at     int // bytes of out already returned
	err    error
}

func (r *parquetReader) Read(p []byte) (int, error) {
	for r.at == len(r.out) {
		if r.err != nil {
			return 0, r.err
		}
		r.out, r.at = r.out[:0], 0
		r.err = r.next()
	}
	n := copy(p, r.out[r.at:])
	r.at += n
	return n, nil
}

// next formats the next rows.
func (r *parquetReader) next() (err error) {
	defer recoverDamaged(&err)
	if r.open == nil {
		if len(r.groups) == 0 {
			return io.EOF
		}
		r.open, r.groups = r.groups[0].Rows(), r.groups[1:]
	}
	n, err := r.open.ReadRows(r.rows)
	for _, row := range r.rows[:n] {
		r.write(row)
	}
	if err == nil {
		return nil
	}
	closed := r.open.Close()
	r.open = nil
	if !errors.Is(err, io.EOF) {
		return fmt.Errorf("the Parquet file cannot be read: %w", err)
	}
	return closed
}

func (r *parquetReader) write(row parquet.Row) {
	end := 0
	for i, c := range r.table.columns {
		if i > 0 {
			r.out = append(r.out, ',')
		}
		n := 0
		for end += c.leaves; n < len(row) && row[n].Column() < end; {
			n++
		}
		r.out = c.write(r.out, row[:n])
		row = row[n:]
	}
	if len(r.table.columns) == 1 { // an empty line would not count as a row
		r.out = append(r.out, ',')
	}
	r.out = append(r.out, '\n')
}

// write appends the value of the column in one row: a scalar, or the elements of a list.
func (c *parquetColumn) write(dst []byte, values []parquet.Value) []byte {
	switch {
	case c.append == nil:
		return append(dst, "#NESTED"...)
	case len(values) == 0 || c.listLevel > 0 && values[0].DefinitionLevel() < c.listLevel-1:
		return dst
	case c.listLevel == 0 && values[0].IsNull():
		return dst
	case c.listLevel == 0 && c.quoted:
		start := len(dst)
		dst = c.append(dst, values[0])
		return quoteFrom(dst, start)
	case c.listLevel == 0:
		return c.append(dst, values[0])
	}
	start := len(dst)
	dst = append(dst, '{')
	for i, v := range values {
		if v.DefinitionLevel() < c.listLevel {
			break // an empty list
		}
		if i > 0 {
			dst = append(dst, ',')
		}
		if v.DefinitionLevel() < c.valueLevel {
			dst = append(dst, "NULL"...)
			continue
		}
		element := string(c.append(nil, v))
		dst = append(dst, '"')
		dst = append(dst, strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(element)...)
		dst = append(dst, '"')
	}
	return quoteFrom(append(dst, '}'), start)
}

func appendQuoted(dst []byte, s string) []byte {
	start := len(dst)
	return quoteFrom(append(dst, s...), start)
}

// quoteFrom quotes dst[start:] as a CSV field.
func quoteFrom(dst []byte, start int) []byte {
	text := string(dst[start:])
	dst = append(dst[:start], '"')
	for {
		before, after, more := strings.Cut(text, `"`)
		dst = append(dst, before...)
		if !more {
			return append(dst, '"')
		}
		dst, text = append(dst, '"', '"'), after
	}
}
