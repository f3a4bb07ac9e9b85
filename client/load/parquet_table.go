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

// FORMER PACKAGE parquet reads Parquet files as typed text.
//
//	a file --> Open --> Table --> Text --> "at","meter","kwh"
//	                                       2026-01-31 08:00:00,"m1",0.25
//
// Text stands in quotes, all else without, as SQL writes it: a type of the file is a text that can
// be read as that type in one way only. Members of structures are columns such as address.city,
// lists are arrays. What is nested deeper is #NESTED, which no column takes.
//
// The same file gives the same text in all releases: by it, files are known that were loaded.
//
// Whatever a file has, nothing here panics, and memory is bounded by its pages, which have maxPage
// bytes at most.

// maxPage is how many bytes a page may have. Programs write pages of 1 MiB.
const maxPage = 256 << 20

// rowsAtOnce is how many rows are decoded at a time.
const rowsAtOnce = 256

// table is a Parquet file.
type table struct {
	file    *parquet.File
	columns []parquetColumn
}

// parquetColumn is a column of the text.
type parquetColumn struct {
	name   string
	append func(dst []byte, v parquet.Value) []byte // nil: nested too deep
	list   int                                      // definition level of an element, 0 for no list
	whole  int                                      // definition level of a value
	leaves int                                      // columns that it has in the file
	quoted bool
}

// guard turns what the library makes of a broken file into an error.
func guard(err *error) {
	if fault := recover(); fault != nil {
		*err = fmt.Errorf("the Parquet file is damaged: %v", fault)
	}
}

// openParquet reads what columns a file has.
func openParquet(in io.ReaderAt, size int64) (t *table, err error) {
	defer guard(&err)
	file, err := parquet.OpenFile(in, size, parquet.SkipPageIndex(true),
		parquet.SkipBloomFilters(true))
	if err != nil {
		return nil, fmt.Errorf("the Parquet file cannot be read: %w", err)
	}
	if err := checkPages(in, file.Metadata()); err != nil {
		return nil, err
	}
	t = &table{file: file}
	for _, c := range file.Root().Columns() {
		t.add(c, parquetColumn{})
	}
	if len(t.columns) == 0 {
		return nil, errors.New("the Parquet file has no columns")
	}
	return t, nil
}

// add adds the column of a leaf, or those of a group. above is what is known of the groups around
// it.
func (t *table) add(c *parquet.Column, above parquetColumn) {
	at := above
	if c.Optional() || c.Repeated() {
		at.whole++
	}
	switch {
	case above.list > 0: // "list" and "element" are no names
	case c.Repeated() && above.name != "" && c.Name() != above.name:
	case above.name == "":
		at.name = c.Name()
	default:
		at.name += "." + c.Name()
	}
	if c.Repeated() {
		if above.list > 0 || !c.Leaf() && (len(c.Columns()) != 1 || !c.Columns()[0].Leaf()) {
			t.columns = append(t.columns, parquetColumn{name: at.name, leaves: leaves(c)})
			return
		}
		at.list = at.whole
	}
	if c.Leaf() {
		at.leaves = 1
		at.append, at.quoted = writerOf(c.Type())
		t.columns = append(t.columns, at)
		return
	}
	for _, inner := range c.Columns() {
		t.add(inner, at)
	}
}

// leaves counts the columns that a group has in the file.
func leaves(c *parquet.Column) (n int) {
	if c.Leaf() {
		return 1
	}
	for _, inner := range c.Columns() {
		n += leaves(inner)
	}
	return n
}

// checkPages refuses pages that would fill the memory.
func checkPages(in io.ReaderAt, meta *format.FileMetaData) error {
	compact := thrift.CompactProtocol{}
	for _, group := range meta.RowGroups {
		for _, chunk := range group.Columns {
			m := chunk.MetaData
			if m.Codec == format.Lz4Raw { // its reader tries for ever if a page is damaged
				return errors.New("the Parquet file is compressed by LZ4: write it with Snappy or Zstandard")
			}
			at := m.DataPageOffset
			if m.DictionaryPageOffset > 0 {
				at = min(at, m.DictionaryPageOffset)
			}
			for end := at + m.TotalCompressedSize; at < end; {
				from := &counted{in: io.NewSectionReader(in, at, math.MaxInt64-at)}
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

type counted struct {
	in io.Reader
	n  int64
}

func (c *counted) Read(p []byte) (int, error) {
	n, err := c.in.Read(p)
	c.n += int64(n)
	return n, err
}

// Text opens the rows as text, below a line with the names of the columns.
func (t *table) Text() io.Reader {
	r := &text{table: t, groups: t.file.RowGroups(), rows: make([]parquet.Row, rowsAtOnce)}
	for i, c := range t.columns {
		if i > 0 {
			r.out = append(r.out, ',')
		}
		r.out = appendQuoted(r.out, c.name)
	}
	r.out = append(r.out, '\n')
	return r
}

// text writes rows as they are asked for.
type text struct {
	table  *table
	groups []parquet.RowGroup
	open   parquet.Rows
	rows   []parquet.Row
	out    []byte
	at     int // of out, what is given
	err    error
}

func (r *text) Read(p []byte) (int, error) {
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

// next writes some rows.
func (r *text) next() (err error) {
	defer guard(&err)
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

func (r *text) write(row parquet.Row) {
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
	if len(r.table.columns) == 1 { // an empty line would be no row
		r.out = append(r.out, ',')
	}
	r.out = append(r.out, '\n')
}

// write writes the values that a column has in a row: one, or those of a list.
func (c *parquetColumn) write(dst []byte, values []parquet.Value) []byte {
	switch {
	case c.append == nil:
		return append(dst, "#NESTED"...)
	case len(values) == 0 || c.list > 0 && values[0].DefinitionLevel() < c.list-1:
		return dst
	case c.list == 0 && values[0].IsNull():
		return dst
	case c.list == 0 && c.quoted:
		start := len(dst)
		dst = c.append(dst, values[0])
		return quoteFrom(dst, start)
	case c.list == 0:
		return c.append(dst, values[0])
	}
	start := len(dst)
	dst = append(dst, '{')
	for i, v := range values {
		if v.DefinitionLevel() < c.list {
			break // an empty list
		}
		if i > 0 {
			dst = append(dst, ',')
		}
		if v.DefinitionLevel() < c.whole {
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

// quoteFrom puts what is behind an offset in quotes.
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
