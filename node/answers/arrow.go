package answers

import (
	"encoding/json"
	"errors"
	"io"
	"strconv"

	"weir/client/api"
	"weir/client/arrowipc"
	"weir/stream/batch"
)

// Rows are copied from a result gatherRows at a time, until a record batch has arrowipc.BatchRows
// rows or recordBytes bytes. That bounds the memory for wide rows.
const (
	gatherRows  = 1024
	recordBytes = 4 << 20
)

// WriteArrow writes the result as an Arrow stream. warning, if not empty, is added to its notices.
// If it fails after the first record batch, it leaves a stream that no reader accepts.
func (r *Result) WriteArrow(out io.Writer, warning string) error {
	notices := append([]string{}, r.Notices...)
	if warning != "" {
		notices = append(notices, warning)
	}
	encoded, err := json.Marshal(notices)
	if err != nil {
		return err
	}
	w := arrowipc.NewWriter(out, r.Fields, map[string]string{
		api.ArrowHeight: strconv.FormatInt(r.Height, 10), api.ArrowRows: strconv.Itoa(r.Rows.Len()),
		api.ArrowNotices: string(encoded),
	})
	w.Scan(r.records)
	begun := false
	for b := range r.records {
		if begun && r.Check != nil { // rows may have been erased while a slow client was reading
			err = Error(r.Check())
		}
		if err == nil {
			err = w.Write(b)
		}
		if e, ok := errors.AsType[*api.Error](err); ok && begun {
			_ = w.Abort(e) // the client may have disconnected
		}
		if err != nil {
			return err
		}
		begun = true
	}
	return w.Close()
}

// records yields the rows in record batches, each of which is valid until the next.
func (r *Result) records(yield func(*batch.Batch) bool) {
	var record *batch.Batch
	for lo, n := 0, r.Rows.Len(); lo < n; lo += gatherRows {
		hi := min(lo+gatherRows, n)
		if part := r.Rows.Batch(lo, hi); record == nil {
			record = part
		} else {
			for i, v := range part.Cols {
				record.Cols[i].AppendVec(v)
			}
			record.Len += part.Len
		}
		if hi < n && record.Len < arrowipc.BatchRows && record.Size() < recordBytes {
			continue
		}
		if !yield(record) {
			return
		}
		for _, v := range record.Cols {
			v.Reset()
		}
		record.Len = 0
	}
}
