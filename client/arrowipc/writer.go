package arrowipc

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"

	"weir/client/api"
	"weir/stream/batch"
	"weir/stream/value"
)

// MediaType is the media type of an Arrow IPC stream.
const MediaType = api.TypeArrow

// TypeKey is the key of a field's metadata that holds its SQL type, as PostgreSQL prints it.
const TypeKey = "weir.type"

// BatchRows is a good number of rows for a record batch: readers have a fixed cost for each.
const BatchRows = 1 << 16

// Writer writes one result as an Arrow IPC stream. The schema is sent with the first batch, or by
// Close.
type Writer struct {
	out      io.Writer
	columns  []*column
	metadata arrow.Metadata
	schema   *arrow.Schema
	stream   *ipc.Writer // nil until the schema is fixed
}

// NewWriter returns a Writer for a result with the given columns. metadata goes into the schema.
func NewWriter(out io.Writer, fields []value.Field, metadata map[string]string) *Writer {
	w := &Writer{out: out}
	for _, f := range fields {
		w.columns = append(w.columns, newColumn(f))
	}
	keys := slices.Sorted(maps.Keys(metadata))
	values := make([]string, len(keys))
	for i, k := range keys {
		values[i] = metadata[k]
	}
	w.metadata = arrow.NewMetadata(keys, values)
	return w
}

// Scan shows the writer the entire result before the first Write. A numeric without a declared
// scale then becomes a decimal with the largest scale among its values, if one holds them all.
// Otherwise, and without Scan, it is written as text. batches is not run if no column needs it.
func (w *Writer) Scan(batches iter.Seq[*batch.Batch]) {
	needed := false
	for _, c := range w.columns {
		needed = c.beginScan() || needed
	}
	if !needed {
		return
	}
	for b := range batches {
		for i, v := range b.Cols {
			w.columns[i].scan(v)
		}
	}
}

// Write writes the rows of b, ignoring their weights, as one record batch. If a value has no Arrow
// form, it writes nothing and returns an *api.Error.
func (w *Writer) Write(b *batch.Batch) error {
	if b.Len == 0 {
		return nil
	}
	w.begin()
	arrays := make([]arrow.Array, len(w.columns))
	for i, c := range w.columns {
		data, fault := c.encode(b.Cols[i])
		if fault != nil {
			return &api.Error{
				SQLState: fault.SQLState, Message: fmt.Sprintf("column %q: %s", c.Name, fault.Msg),
				Hint: "Cast the column to text.",
			}
		}
		arrays[i] = array.MakeFromData(data)
	}
	return w.stream.Write(array.NewRecordBatch(w.schema, arrays, int64(b.Len)))
}

// Close marks the stream as complete. It does not close the underlying writer.
func (w *Writer) Close() error {
	w.begin()
	return w.stream.Close()
}

// Abort ends the stream with an incomplete message, which holds e as JSON. Arrow readers accept a
// stream that merely stops between two batches, but they all fail on this one.
func (w *Writer) Abort(e *api.Error) error {
	text, err := json.Marshal(e)
	if err != nil {
		return err
	}
	const continuation = 0xFFFFFFFF
	head := binary.LittleEndian.AppendUint32(nil, continuation)
	head = binary.LittleEndian.AppendUint32(head, uint32(len(text)+16)&^7)
	_, err = w.out.Write(append(head, text...))
	return err
}

func (w *Writer) begin() {
	if w.stream != nil {
		return
	}
	w.schema = arrow.NewSchema(fieldsOf(w.columns), &w.metadata)
	w.stream = ipc.NewWriter(w.out, ipc.WithSchema(w.schema))
}

// WriteAll writes a complete result that is in memory.
func WriteAll(
	out io.Writer, fields []value.Field, metadata map[string]string, batches ...*batch.Batch,
) error {
	w := NewWriter(out, fields, metadata)
	w.Scan(slices.Values(batches))
	for _, b := range batches {
		if err := w.Write(b); err != nil {
			return err
		}
	}
	return w.Close()
}

// FromRows converts rows of values to a batch.
func FromRows(fields []value.Field, rows [][]value.Datum) *batch.Batch {
	b := &batch.Batch{Len: len(rows)}
	for i, f := range fields {
		v := value.NewVec(f.Type, len(rows))
		for _, row := range rows {
			v.AppendDatum(row[i])
		}
		b.Cols = append(b.Cols, v)
	}
	return b
}
