package pgwire

import (
	"encoding/binary"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/pgwire/format"
	"weir/stream/value"
)

// copyBinaryRow writes a row of COPY data in binary format. The header goes with the first one, as
// PostgreSQL sends it.
func (w *resultWriter) copyBinaryRow(n int, at func(j int) (value.Datum, bool)) error {
	start := w.beginCopyData()
	w.out.buf = binary.BigEndian.AppendUint16(w.out.buf, uint16(n))
	for j := range n {
		d, ok := at(j)
		if !ok {
			w.out.buf = w.out.buf[:start]
			return w.stray(d, j)
		}
		if d.IsNull() {
			w.out.buf = binary.BigEndian.AppendUint32(w.out.buf, 0xffffffff)
			continue
		}
		open := w.open()
		w.out.buf = format.AppendColumn(w.out.buf, w.columns[j], d, format.Binary)
		if w.charset != nil {
			w.scratch = append(w.scratch[:0], w.out.buf[open:]...)
			buf, err := w.charset.EncodeColumn(w.out.buf[:open], w.columns[j], w.scratch, format.Binary)
			if err != nil {
				w.out.buf = w.out.buf[:start]
				return err
			}
			w.out.buf = buf
		}
		w.shut(open)
	}
	return w.finish(start)
}

// beginCopyData opens a message of COPY data, with the binary header if it is the first.
func (w *resultWriter) beginCopyData() (start int) {
	start = len(w.out.buf)
	w.out.buf = append(w.out.buf, 'd', 0, 0, 0, 0)
	if !w.headed {
		w.headed = true
		w.out.buf = append(append(w.out.buf, format.CopySignature...), make([]byte, 8)...)
	}
	return start
}

// endCopy ends the data of a COPY, in the binary format with a trailer.
func (w *resultWriter) endCopy() error {
	if !w.copy {
		return nil
	}
	if w.format.Binary != nil {
		start := w.beginCopyData()
		w.out.buf = binary.BigEndian.AppendUint16(w.out.buf, 0xffff)
		if err := w.finish(start); err != nil {
			return err
		}
	}
	return w.out.send(&pgproto3.CopyDone{})
}
