package pgwire

import (
	"encoding/binary"
	"testing"
	"time"

	"weir/node/pgwire/format"
	"weir/stream/value"
)

// copied returns the payload of the CopyData messages that a writer has produced.
func copied(t *testing.T, w *resultWriter) (data []byte) {
	t.Helper()
	for b := w.out.buf; len(b) > 0; {
		size := int(binary.BigEndian.Uint32(b[1:])) + 1
		if b[0] == 'd' {
			data = append(data, b[5:size]...)
		}
		b = b[size:]
	}
	return data
}

// TestBinaryCopyRoundTrip reads back the binary output of COPY TO, with and without rows.
func TestBinaryCopyRoundTrip(t *testing.T) {
	types := []value.Type{value.Of(value.Int8), value.ArrayOf(value.Of(value.Text))}
	tags := value.NewArray(value.Of(value.Text), []value.Datum{value.NewText("a"), value.NullDatum})
	for _, rows := range [][][]value.Datum{
		nil, {{value.NewInt8(7), tags}, {value.NewInt8(8), value.NullDatum}},
	} {
		w := &resultWriter{
			ctx: t.Context(), out: &output{conn: discard{}, timeout: time.Minute}, copy: true,
			columns: []Column{{Name: "n", Type: types[0]}, {Name: "tags", Type: types[1]}},
			format:  CopyFormat{Binary: types},
		}
		for _, r := range rows {
			if err := w.Row(r); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.endCopy(); err != nil {
			t.Fatal(err)
		}
		got, err := format.ReadCopy(copied(t, w), CopyFormat{Binary: types})
		if err != nil || len(got) != len(rows) {
			t.Fatalf("%d rows of %d, %v", len(got), len(rows), err)
		}
		if len(rows) > 0 && (*got[0][0] != "7" || *got[0][1] != "{a,NULL}" || got[1][1] != nil) {
			t.Errorf("%v", got)
		}
	}
}
