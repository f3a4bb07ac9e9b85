package format

import (
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"reflect"
	"strings"

	"github.com/parquet-go/parquet-go"

	"weir/client/api"
	"weir/stream/value"
)

const (
	// groupRows is the number of rows in a row group, the unit in which readers process a file.
	groupRows = 122_880
	// groupBytes limits the total size of a row group's values in text form. One row group is held in
	// memory.
	groupBytes = 64 << 20
	// chunkRows is the number of rows passed to the column writers at a time.
	chunkRows = 1024
	// maxDictionaryBytes is the size up to which a column's distinct strings are dictionary-encoded.
	maxDictionaryBytes = 1 << 20
	// compressionRatio estimates how much smaller a row group is on disk than in text form.
	compressionRatio = 4
)

// parquetWriter writes Parquet.
type parquetWriter struct {
	Options
	w     *parquet.GenericWriter[any]
	cols  []column
	rows  int // rows in the current chunk
	group int // rows in the current row group
	bytes int // size of the current row group in text form
}

// column buffers the values of one column for the current chunk. Strings are stored in arena.
type column struct {
	name   string
	t      value.Type
	long   bool // stored as an INT64 of the unscaled digits
	values []parquet.Value
	arena  []byte
}

// root is a schema root that preserves the column order. parquet.Group sorts columns by name.
type root struct {
	parquet.Group
	fields []parquet.Field
}

func (r *root) Fields() []parquet.Field { return r.fields }

// GoType is needed only for reading into Go structs, which never happens here.
func (r *root) GoType() reflect.Type { return reflect.TypeFor[struct{}]() }

type field struct {
	parquet.Node
	name string
}

func (f *field) Name() string                              { return f.name }
func (f *field) Value(row reflect.Value) (v reflect.Value) { return v }

func newParquet(
	w io.Writer, columns []api.RelationColumn, types []value.Type, o Options,
) (*parquetWriter, error) {
	f := &parquetWriter{Options: o}
	schema := &root{Group: parquet.Group{}}
	add := func(name string, t value.Type, n parquet.Node) {
		schema.Group[name] = n
		schema.fields = append(schema.fields, &field{n, name})
		f.cols = append(f.cols, column{
			name: name, t: t,
			long: t.Kind == value.Int8 || t.Kind == value.Numeric && t.Precision > 9 && t.Precision <= 18,
		})
	}
	if o.Changes {
		for _, name := range changeColumns(columns) {
			add(name, value.Of(value.Int8), parquet.Optional(parquet.Int(64)))
		}
	}
	for i, c := range columns {
		if t := types[i]; t.Kind == value.Array {
			add(c.Name, t, parquet.Optional(parquet.List(parquet.Optional(leaf(t.ElemType())))))
		} else {
			add(c.Name, t, parquet.Optional(leaf(t)))
		}
	}
	f.w = parquet.NewGenericWriter[any](w, parquet.NewSchema("rows", schema),
		parquet.Compression(&parquet.Snappy), parquet.DictionaryMaxBytes(maxDictionaryBytes),
		parquet.CreatedBy("weir", "", ""))
	return f, nil
}

// leaf returns the Parquet type for an SQL type. Types without an equivalent are stored in their
// SQL text form. So is a numeric without a declared scale, because each value has its own, and one
// with more than 38 digits, which few readers support.
func leaf(t value.Type) parquet.Node {
	switch t.Kind {
	case value.Bool:
		return parquet.Leaf(parquet.BooleanType)
	case value.Int2:
		return parquet.Int(16)
	case value.Int4:
		return parquet.Int(32)
	case value.Int8:
		return parquet.Int(64)
	case value.Float4:
		return parquet.Leaf(parquet.FloatType)
	case value.Float8:
		return parquet.Leaf(parquet.DoubleType)
	case value.Bytea:
		return parquet.Leaf(parquet.ByteArrayType)
	case value.Date:
		return parquet.Date()
	case value.Time:
		return parquet.TimeAdjusted(parquet.Microsecond, false)
	case value.Timestamp:
		return parquet.TimestampAdjusted(parquet.Microsecond, false)
	case value.TimestampTZ:
		return parquet.TimestampAdjusted(parquet.Microsecond, true)
	case value.UUID:
		return parquet.UUID()
	case value.JSONB:
		return parquet.JSON()
	case value.Numeric:
		switch p := int(t.Precision); {
		case p == 0:
		case p <= 9:
			return parquet.Decimal(int(t.Scale), p, parquet.Int32Type)
		case p <= 18:
			return parquet.Decimal(int(t.Scale), p, parquet.Int64Type)
		default:
			return parquet.Decimal(int(t.Scale), p, parquet.FixedLenByteArrayType(16))
		}
	}
	return parquet.Encoded(parquet.String(), &parquet.RLEDictionary)
}

func (f *parquetWriter) Write(r *Row) error {
	cols := f.cols
	if f.Changes {
		for i, n := range [...]int64{r.Height, r.Index, r.Diff} {
			cols[i].values = append(cols[i].values, parquet.Int64Value(n).Level(0, 1, i))
		}
		cols = cols[3:]
	}
	for i, v := range r.Values {
		c, at := &cols[i], len(f.cols)-len(cols)+i
		if v == nil {
			c.values = append(c.values, parquet.NullValue().Level(0, 0, at))
			continue
		}
		f.bytes += len(*v)
		switch c.t.Kind {
		case value.Text:
			c.values = append(c.values, c.bytes(*v).Level(0, 1, at))
			continue
		case value.Timestamp, value.TimestampTZ:
			if micros, ok := parseTimestamp(*v); ok {
				c.values = append(c.values, parquet.Int64Value(micros).Level(0, 1, at))
				continue
			}
		case value.Int8, value.Numeric:
			if n, ok := unscaled(*v); ok && c.long {
				c.values = append(c.values, parquet.Int64Value(n).Level(0, 1, at))
				continue
			}
		}
		d, err := value.Settings{}.ParseLossless(*v, c.t)
		if err != nil {
			return err
		}
		if precision, _ := c.t.NumericModifier(); precision > 0 && !c.t.HasWideModifier() &&
			d.HasWideNumeric() {
			return fmt.Errorf("column %q has NaN, which a Parquet decimal cannot hold: export it as CSV "+
				"or NDJSON, or cast it to text", c.name)
		}
		if c.t.Kind != value.Array {
			c.values = append(c.values, c.value(d, c.t, *v).Level(0, 1, at))
			continue
		}
		if dims := value.ArrayDims(d); len(dims) > 1 || hasBounds(dims) {
			return fmt.Errorf("column %q has an array with several dimensions or a lower bound, which a "+
				"Parquet list cannot hold: export it as CSV or NDJSON, or cast it to text", c.name)
		}
		c.list(d, at)
	}
	f.group++
	if f.rows++; f.rows < chunkRows && f.bytes < groupBytes {
		return nil
	}
	if err := f.writeChunk(); err != nil || f.group < groupRows && f.bytes < groupBytes {
		return err
	}
	return f.Flush()
}

// unscaled parses a number of up to 18 characters, ignoring its decimal point. This works because a
// type such as numeric(10,2) always prints the same number of decimals.
func unscaled(text string) (n int64, ok bool) {
	if len(text) > 18 || text == "NaN" {
		return 0, false
	}
	digits := strings.TrimPrefix(text, "-")
	for i := range len(digits) {
		if c := digits[i]; c != '.' {
			n = n*10 + int64(c-'0')
		}
	}
	if len(digits) < len(text) {
		n = -n
	}
	return n, true
}

// list appends an array. The repetition and definition levels encode where it starts and which
// elements are NULL.
func (c *column) list(d value.Datum, at int) {
	elems, t := value.ArrayElems(d), c.t.ElemType()
	if len(elems) == 0 {
		c.values = append(c.values, parquet.NullValue().Level(0, 1, at))
	}
	for i, e := range elems {
		if e.IsNull() {
			c.values = append(c.values, parquet.NullValue().Level(min(i, 1), 2, at))
		} else {
			c.values = append(c.values, c.value(e, t, "").Level(min(i, 1), 3, at))
		}
	}
}

// value converts d to a Parquet value. text is its SQL text form, or empty if that is not at hand.
func (c *column) value(d value.Datum, t value.Type, text string) parquet.Value {
	if sign := int64(d.Infinite()); sign != 0 { // the representation that DuckDB uses
		if d.I = sign * math.MaxInt64; t.Kind == value.Date {
			d.I = sign * math.MaxInt32
		}
	}
	switch t.Kind {
	case value.Bool:
		return parquet.BooleanValue(d.I != 0)
	case value.Int2, value.Int4, value.Date:
		return parquet.Int32Value(int32(d.I))
	case value.Int8, value.Time, value.Timestamp, value.TimestampTZ:
		return parquet.Int64Value(d.I)
	case value.Float4:
		return parquet.FloatValue(float32(d.F))
	case value.Float8:
		return parquet.DoubleValue(d.F)
	case value.Text, value.Bytea, value.JSONB:
		return c.bytes(d.S)
	case value.UUID:
		return parquet.FixedLenByteArrayValue(c.bytes(d.S).ByteArray())
	case value.Numeric:
		switch coef := d.D.Coef; {
		case t.Precision == 0:
		case t.Precision <= 9:
			return parquet.Int32Value(int32(int64(coef.Lo)))
		case t.Precision <= 18:
			return parquet.Int64Value(int64(coef.Lo))
		default:
			var b [16]byte
			binary.BigEndian.PutUint64(b[:], uint64(coef.Hi))
			binary.BigEndian.PutUint64(b[8:], coef.Lo)
			return parquet.FixedLenByteArrayValue(c.bytes(string(b[:])).ByteArray())
		}
	}
	if text == "" {
		text = value.Format(d)
	}
	return c.bytes(text)
}

// bytes copies text into the arena, where it stays until the chunk is written.
func (c *column) bytes(text string) parquet.Value {
	from := len(c.arena)
	c.arena = append(c.arena, text...)
	return parquet.ByteArrayValue(c.arena[from:len(c.arena):len(c.arena)])
}

// writeChunk passes the buffered values to the column writers.
func (f *parquetWriter) writeChunk() error {
	for i, w := range f.w.ColumnWriters() {
		c := &f.cols[i]
		if _, err := w.WriteRowValues(c.values); err != nil {
			return err
		}
		clear(c.values)
		c.values, c.arena = c.values[:0], c.arena[:0]
	}
	f.rows = 0
	return nil
}

// Flush ends the current row group.
func (f *parquetWriter) Flush() error {
	if f.group == 0 {
		return nil
	}
	if err := f.writeChunk(); err != nil {
		return err
	}
	f.group, f.bytes = 0, 0
	return f.w.Flush()
}

func (f *parquetWriter) Close() error {
	if err := f.Flush(); err != nil {
		return err
	}
	return f.w.Close()
}

func (f *parquetWriter) Pending() int64 { return int64(f.bytes / compressionRatio) }
