package format

import (
	"cmp"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"weir/client"
	"weir/client/api"
	"weir/stream/value"
)

// The names of the columns that identify a change.
const (
	Height = "weir_height"
	Index  = "weir_index"
	Diff   = "weir_diff"
)

// ChangeColumn returns the name of Height, Index or Diff in front of the given columns. These keep
// their names, so beside the weir_height of a history, Height becomes weir_change_height.
func ChangeColumn(name string, columns []string) string {
	for slices.Contains(columns, name) {
		name = "weir_change_" + strings.TrimPrefix(name, "weir_")
	}
	return name
}

// changeColumns returns the names of Height, Index and Diff in front of the given columns.
func changeColumns(columns []api.RelationColumn) []string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = c.Name
	}
	return []string{ChangeColumn(Height, names), ChangeColumn(Index, names), ChangeColumn(Diff, names)}
}

// Row is an inserted or deleted row with its position.
type Row struct {
	Height, Index, Diff int64
	Values              []*string // SQL text form; nil is NULL
}

// Writer writes rows in one file format.
type Writer interface {
	Write(r *Row) error
	// Flush writes out the buffered rows.
	Flush() error
	// Pending estimates the number of bytes that the buffered rows will occupy.
	Pending() int64
	// Close flushes and writes the format's trailer. It does not close the underlying writer.
	Close() error
}

// Options configures a Writer.
type Options struct {
	// Changes prefixes each row with the height, index and sign of its change.
	Changes bool
	// NoHeader omits the line with the column names.
	NoHeader bool
	// The remaining options apply only to CSV.

	Separator rune // 0 means a comma
	Decimal   rune // 0 means a point
	BOM       bool // write a byte-order mark, so that Excel recognises UTF-8
	// ExcelSafe prefixes an apostrophe to text that a spreadsheet would evaluate as a formula.
	ExcelSafe bool
}

// Of returns the format that a file name's extension implies, or "".
func Of(name string) string {
	switch ext := strings.ToLower(strings.TrimPrefix(path.Ext(name), ".")); ext {
	case "csv", "ndjson", "parquet":
		return ext
	case "jsonl":
		return "ndjson"
	}
	return ""
}

// New returns a Writer that writes a new file in the given format to w.
func New(format string, w io.Writer, columns []api.RelationColumn, o Options) (Writer, error) {
	if err := o.Check(format); err != nil {
		return nil, err
	}
	types := make([]value.Type, len(columns))
	seen := map[string]bool{}
	for i, c := range columns {
		var err error
		if types[i], err = client.ParseType(c.Type); err != nil {
			return nil, fmt.Errorf("column %q: %w: export a query that casts it to text", c.Name, err)
		}
		if seen[c.Name] {
			return nil, fmt.Errorf("two columns are named %q: give one another name with AS", c.Name)
		}
		seen[c.Name] = true
	}
	switch format {
	case "csv":
		return newCSV(w, columns, types, o)
	case "ndjson":
		return newNDJSON(w, columns, types, o), nil
	}
	return newParquet(w, columns, types, o)
}

// Check validates the options for a format and fills in defaults.
func (o *Options) Check(format string) error {
	o.Separator = cmp.Or(o.Separator, ',')
	o.Decimal = cmp.Or(o.Decimal, '.')
	switch {
	case format != "csv" && format != "ndjson" && format != "parquet":
		return fmt.Errorf("%q is not a supported format: choose csv, ndjson or parquet", format)
	case format != "csv" && (o.BOM || o.ExcelSafe || o.Separator != ',' || o.Decimal != '.'):
		return fmt.Errorf("a byte-order mark, a separator, a decimal mark and apostrophes belong to "+
			"CSV, not to %s", format)
	case !strings.ContainsRune(",;\t|", o.Separator):
		return fmt.Errorf("the separator must be a comma, a semicolon, a tab or |, not %q", o.Separator)
	case o.Decimal != '.' && o.Decimal != ',':
		return fmt.Errorf("the decimal mark must be a point or a comma, not %q", o.Decimal)
	case o.Decimal == o.Separator:
		return fmt.Errorf("a decimal comma needs another separator, such as a semicolon")
	}
	return nil
}

// flushThreshold is the number of buffered bytes that triggers a flush.
const flushThreshold = 64 << 10

// lineBuffer collects the lines of a text format.
type lineBuffer struct {
	to  io.Writer
	buf []byte
}

// endLine ends a row, and writes the buffer once it is large enough.
func (f *lineBuffer) endLine() error {
	f.buf = append(f.buf, '\n')
	if len(f.buf) < flushThreshold {
		return nil
	}
	return f.Flush()
}

func (f *lineBuffer) Flush() error {
	_, err := f.to.Write(f.buf)
	f.buf = f.buf[:0]
	return err
}

func (f *lineBuffer) Close() error { return f.Flush() }

func (f *lineBuffer) Pending() int64 { return int64(len(f.buf)) }
