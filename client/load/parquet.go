package load

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"

	"weir/client/detect"
	"weir/internal/parquetfile"
	"weir/stream/value"
)

// This file reads Parquet files, and formats their rows as the text by which a file is recognised:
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
// No input may cause a panic. Package parquetfile bounds the sizes of pages, but the sizes inside
// of a page are trusted, since validating them would refuse valid encodings.

// rowsAtOnce is the number of rows that are decoded at a time.
const rowsAtOnce = 256

// parquetTable is an open Parquet file.
type parquetTable struct {
	file    *parquetfile.File
	columns []parquetColumn
	leaves  []*format.SchemaElement
}

// parquetColumn is a column of the generated text.
type parquetColumn struct {
	name string
	leaf // zero if nested too deeply
	// definition level of a list element; 0 if not a list
	listLevel  int
	valueLevel int // definition level of a non-null value
	leaves     int // number of leaf columns in the file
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
	file, err := parquetfile.Open(in, size)
	if err != nil {
		return nil, err
	}
	t = &parquetTable{file: file}
	for i := range file.Metadata().Schema[1:] {
		if e := &file.Metadata().Schema[1+i]; e.Type.Valid && e.NumChildren.V == 0 {
			t.leaves = append(t.leaves, e)
		}
	}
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
		at.leaf = leafOf(c.Type(), t.leaves[c.Index()])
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

// names returns the names of the columns.
func (t *parquetTable) names() (names []string) {
	for _, c := range t.columns {
		names = append(names, c.name)
	}
	return names
}

// header returns the first line of the text.
func (t *parquetTable) header() string {
	var line []byte
	for _, c := range t.columns {
		line = appendQuoted(append(line, ','), c.name)
	}
	return string(line[1:])
}

// Text returns a reader for the rows as text, preceded by a header line.
func (t *parquetTable) Text() io.Reader { return &parquetText{rows: t.rows(nil)} }

// parquetText formats rows on demand.
type parquetText struct {
	rows *parquetRows
	out  []byte
	err  error
}

func (r *parquetText) Read(p []byte) (n int, _ error) {
	for n < len(p) && r.err == nil {
		if len(r.out) == 0 {
			r.out, r.err = r.rows.nextText()
		}
		copied := copy(p[n:], r.out)
		n, r.out = n+copied, r.out[copied:]
	}
	if n > 0 {
		return n, nil
	}
	return 0, r.err
}

// rows returns a reader of the header and the rows. targets has the types into which the columns
// are loaded.
func (t *parquetTable) rows(targets []value.Type) *parquetRows {
	return &parquetRows{
		table: t, targets: targets, groups: t.file.RowGroups(), buf: make([]parquet.Row, rowsAtOnce),
		values: make([][]parquet.Value, len(t.columns)), ends: make([]int, len(t.columns)),
	}
}

// parquetRows implements typedRows.
type parquetRows struct {
	table   *parquetTable
	targets []value.Type
	begun   bool // the header has been returned
	groups  []parquet.RowGroup
	open    parquet.Rows
	left    int64 // rows that the open group has not returned yet
	buf     []parquet.Row
	pending []parquet.Row

	text   []byte            // the current row
	values [][]parquet.Value // its values, by column
	ends   []int             // where each column ends in text
	fields []detect.Field
}

func (r *parquetRows) notes() []string { return nil }

func (r *parquetRows) next() (_ []detect.Field, _ string, err error) {
	defer recoverDamaged(&err)
	isHeader := !r.begun
	line, err := r.nextText()
	if err != nil {
		return nil, "", err
	}
	text := string(line[:len(line)-1])
	if isHeader {
		return nil, text, nil
	}
	r.fields = r.fields[:0]
	from := 0
	for i, end := range r.ends {
		r.fields = append(r.fields, r.table.columns[i].field(text[from:end], r.values[i], r.targets[i]))
		from = end + 1
	}
	return r.fields, text, nil
}

// nextText returns the next line of the text, which is valid until the next call.
func (r *parquetRows) nextText() (_ []byte, err error) {
	if !r.begun {
		r.begun = true
		return []byte(r.table.header() + "\n"), nil
	}
	defer recoverDamaged(&err)
	for len(r.pending) == 0 {
		if err := r.decode(); err != nil {
			return nil, err
		}
	}
	row, end := r.pending[0], 0
	r.pending, r.text = r.pending[1:], r.text[:0]
	for i := range r.table.columns {
		c := &r.table.columns[i]
		if i > 0 {
			r.text = append(r.text, ',')
		}
		n := 0
		for end += c.leaves; n < len(row) && row[n].Column() < end; {
			n++
		}
		r.text = c.write(r.text, row[:n])
		r.values[i], r.ends[i], row = row[:n], len(r.text), row[n:]
	}
	if len(r.table.columns) == 1 { // an empty line would not count as a row
		r.text = append(r.text, ',')
	}
	r.text = append(r.text, '\n')
	return r.text, nil
}

// decode reads the next rows into pending, or moves on to the next row group.
func (r *parquetRows) decode() error {
	if r.left <= 0 {
		if r.open != nil {
			if err := r.open.Close(); err != nil {
				return err
			}
			r.open = nil
		}
		if len(r.groups) == 0 {
			return io.EOF
		}
		if r.left = r.groups[0].NumRows(); r.left > 0 {
			r.open = r.groups[0].Rows()
		}
		r.groups = r.groups[1:]
		return nil
	}
	n, err := r.open.ReadRows(r.buf)
	r.pending, r.left = r.buf[:n], r.left-int64(n)
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return fmt.Errorf("the Parquet file cannot be read: %w", err)
	case n == 0 || r.left < 0:
		return errors.New("the Parquet file is damaged: a row group has more or fewer rows than it " +
			"declares")
	}
	return nil
}

// sqlType returns the type that holds the values of the column.
func (c *parquetColumn) sqlType() value.Type {
	if c.listLevel > 0 {
		return value.ArrayOf(c.sql)
	}
	return c.sql
}

// field returns the value of the column in one row, given its text, for a column of type target.
func (c *parquetColumn) field(text string, values []parquet.Value, target value.Type) detect.Field {
	if text == "" || c.append == nil {
		return detect.Field{Text: text}
	}
	if literal, quoted := c.literalFor(target); literal != nil {
		as := *c
		as.append, as.quoted = literal, quoted
		text = string(as.write(nil, values))
	}
	f := fieldOf(text)
	if c.listLevel > 0 && (target.Kind == value.JSONB || target.IsJSON()) {
		if list, err := value.ParseLossless(f.Text, c.sqlType()); err == nil {
			f.Text = string(value.AppendJSON(nil, c.sqlType(), list))
		}
	}
	return f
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
		dst = append(dst, elementEscaper.Replace(element)...)
		dst = append(dst, '"')
	}
	return quoteFrom(append(dst, '}'), start)
}

// elementEscaper escapes an element of an array literal.
var elementEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

func appendQuoted(dst []byte, s string) []byte {
	start := len(dst)
	return quoteFrom(append(dst, s...), start)
}

// quoteFrom quotes dst[start:] as a CSV field.
func quoteFrom(dst []byte, start int) []byte {
	text := strings.ReplaceAll(string(dst[start:]), `"`, `""`)
	return append(append(append(dst[:start], '"'), text...), '"')
}
