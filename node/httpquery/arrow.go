package httpquery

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

// WriteArrow writes the result as an Arrow stream.
// If it fails after the first record batch, it leaves a stream that no reader accepts.
func (r *Result) WriteArrow(out io.Writer) error {
	encoded, err := json.Marshal(append([]string{}, r.Notices...))
	if err != nil {
		return err
	}
	w := arrowipc.NewWriter(out, r.Fields, map[string]string{
		api.ArrowHeight: strconv.FormatInt(r.Height, 10), api.ArrowRows: strconv.Itoa(r.Rows.Len()),
		api.ArrowNotices: string(encoded),
	})
	var unread error // why a pass over the records has ended early
	records := func(yield func(*batch.Batch) bool) { unread = r.records(yield) }
	if w.Scan(records); unread != nil {
		return unread
	}
	begun := false
	for b := range records {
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
	if unread != nil {
		return unread
	}
	return w.Close()
}

// records yields the rows in record batches, each of which is valid until the next.
func (r *Result) records(yield func(*batch.Batch) bool) error {
	var record *batch.Batch
	for done, n := 0, r.Rows.Len(); done < n; {
		part, err := r.Rows.Part(done, min(done+gatherRows, n))
		if err != nil {
			return Error(err)
		}
		if done += part.Len; record == nil {
			record = part
		} else {
			for i, v := range part.Cols {
				record.Cols[i].AppendVec(v)
			}
			record.Len += part.Len
		}
		if done < n && record.Len < arrowipc.BatchRows && record.Size() < recordBytes {
			continue
		}
		if !yield(record) {
			return nil
		}
		for _, v := range record.Cols {
			v.Reset()
		}
		record.Len = 0
	}
	return nil
}
