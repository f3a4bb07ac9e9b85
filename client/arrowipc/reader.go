package arrowipc

import (
	"errors"
	"fmt"
	"io"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/ipc"

	"weir/client/api"
	"weir/client/rows"
	"weir/stream/value"
)

// Reader reads an Arrow IPC stream as rows of a relation. Fields are matched to columns by name,
// and a column without a field is NULL. Its errors are *api.Error, and are final.
type Reader struct {
	stream *ipc.Reader
	schema *rows.Schema
	fields []int // for each column, the index of its field, or -1

	getters  []getter // for each column, over the current record batch
	at, size int      // position in the current record batch, and its length
	done     uint64   // rows before that position
	err      error
}

var _ rows.Source = (*Reader)(nil)

// NewReader reads the schema of the stream and matches it to the relation. The stream must end with
// Arrow's end-of-stream marker, so that a truncated one is never taken for complete. Nothing is
// read beyond the marker.
func NewReader(in io.Reader, schema *rows.Schema) (*Reader, error) {
	stream, err := ipc.NewReader(untilMarker{in})
	if err != nil {
		return nil, malformed(err)
	}
	r := &Reader{stream: stream, schema: schema}
	return r, r.match(stream.Schema())
}

func (r *Reader) match(from *arrow.Schema) error {
	relation := r.schema.Relation
	for _, f := range from.Fields() {
		if r.schema.Column(f.Name) < 0 {
			return &api.Error{
				SQLState: "42703", Hint: "Drop or rename it in the frame.",
				Message: fmt.Sprintf("column %q of relation %q does not exist", f.Name, relation.Name),
			}
		}
	}
	for _, c := range relation.Columns {
		found := from.FieldIndices(c.Name)
		switch {
		case len(found) > 1:
			return &api.Error{
				SQLState: "42701", Message: fmt.Sprintf("column %q specified more than once", c.Name),
			}
		case len(found) == 1 && (c.Generated != "" || c.Computed):
			return &api.Error{
				SQLState: "428C9", Hint: "Drop it from the frame.",
				Message: fmt.Sprintf("column %q is generated, and cannot be written", c.Name),
			}
		case len(found) == 0 && c.NotNull && c.Generated == "" && !c.Computed:
			return &api.Error{
				SQLState: "23502", Message: fmt.Sprintf("column %q is NOT NULL, but is missing", c.Name),
			}
		}
		r.fields = append(r.fields, append(found, -1)[0])
	}
	return nil
}

// Has reports whether the stream has a field for a column of the relation.
func (r *Reader) Has(column int) bool { return r.fields[column] >= 0 }

// Fill implements rows.Source. How it cuts the rows does not depend on the stream's record batches.
// After an error, cols are as they were before the call.
func (r *Reader) Fill(cols []*value.Vec, max int) (n int, err error) {
	before := cols[0].Len()
	n, r.err = r.advance(max, func(count int) error { return r.appendRows(cols, count) })
	if r.err != nil {
		for _, c := range cols {
			c.Truncate(before)
		}
		return 0, r.err
	}
	return n, nil
}

// Skip implements rows.Source.
func (r *Reader) Skip(max uint64) (skipped uint64, err error) {
	for n := 1; n > 0 && skipped < max && r.err == nil; skipped += uint64(n) {
		n, r.err = r.advance(int(min(max-skipped, BatchRows)), func(int) error { return nil })
	}
	return skipped, r.err
}

// advance moves over up to most rows, and calls visit for each run of them in one record batch.
func (r *Reader) advance(most int, visit func(count int) error) (n int, err error) {
	if r.err != nil {
		return 0, r.err
	}
	defer func() { // arrow-go does not validate offsets and dictionary indexes, but panics on them
		if p := recover(); p != nil {
			err = malformed(fmt.Errorf("%v", p))
		}
	}()
	for n < most {
		if r.at == r.size {
			if more, err := r.nextBatch(); !more {
				return n, err
			}
		}
		count := min(most-n, r.size-r.at)
		if err := visit(count); err != nil {
			return n, err
		}
		n, r.at, r.done = n+count, r.at+count, r.done+uint64(count)
	}
	return n, nil
}

func (r *Reader) nextBatch() (more bool, _ error) {
	if !r.stream.Next() {
		if err := r.stream.Err(); err != nil {
			return false, malformed(err)
		}
		return false, nil
	}
	record := r.stream.RecordBatch()
	r.at, r.size, r.getters = 0, int(record.NumRows()), r.getters[:0]
	for c, field := range r.fields {
		get := getNull
		if field >= 0 {
			from, to := record.Column(field), r.schema.Types[c]
			if get = newGetter(from, to); get == nil {
				return false, mismatch(r.schema.Relation.Columns[c].Name, from.DataType(), to)
			}
		}
		r.getters = append(r.getters, get)
	}
	return true, nil
}

func (r *Reader) appendRows(cols []*value.Vec, count int) error {
	for c, get := range r.getters {
		column := &r.schema.Relation.Columns[c]
		required := column.NotNull && column.Generated == "" && !column.Computed
		for i := range count {
			d, fault := get(r.at + i)
			if fault == nil && required && d.IsNull() {
				fault = value.Errorf("23502", "null value violates not-null constraint")
			}
			if fault != nil {
				return &api.Error{
					SQLState: fault.SQLState,
					Message:  fmt.Sprintf("column %q, row %d: %s", column.Name, r.done+uint64(i)+1, fault.Msg),
				}
			}
			cols[c].AppendDatum(d)
		}
	}
	return nil
}

func mismatch(name string, from arrow.DataType, to value.Type) error {
	hint := "Convert the column in the frame."
	if stamp, ok := from.(*arrow.TimestampType); ok && stamp.TimeZone != "" {
		hint = "Remove its time zone in the frame, or convert it to UTC."
	} else if to.Kind == value.JSONB || to.IsJSON() {
		hint = "Send its values as JSON text."
	}
	return &api.Error{
		SQLState: value.StateMismatch, Hint: hint,
		Message: fmt.Sprintf("column %q is of type %s, but the frame has %s", name, to, from),
	}
}

func malformed(err error) error {
	return &api.Error{SQLState: value.StateBadBinary, Message: "invalid Arrow stream: " + err.Error()}
}

// untilMarker makes the end of the input an error. arrow-go would take it for the end of the
// stream, even in the middle of a message.
type untilMarker struct{ io.Reader }

func (u untilMarker) Read(p []byte) (int, error) {
	n, err := u.Reader.Read(p)
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}
