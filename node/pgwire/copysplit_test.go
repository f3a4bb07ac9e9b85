package pgwire

import (
	"bytes"
	"io"
	"testing"
	"testing/iotest"

	"github.com/jackc/pgx/v5/pgproto3"
)

func TestLargeCopyDataArrivesInPieces(t *testing.T) {
	const piece = 16
	for _, size := range []int{0, piece, piece + 1, 3 * piece, 1000} {
		data := make([]byte, size)
		for i := range data {
			data[i] = byte(i)
		}
		var wire []byte
		for _, m := range []pgproto3.FrontendMessage{
			&pgproto3.StartupMessage{
				ProtocolVersion: pgproto3.ProtocolVersion30, Parameters: map[string]string{"user": "u"},
			},
			&pgproto3.CopyData{Data: data}, &pgproto3.CopyDone{},
			&pgproto3.Query{String: "longer than the limit"},
		} {
			wire, _ = m.Encode(wire)
		}
		in := iotest.HalfReader(bytes.NewReader(wire))
		b := pgproto3.NewBackend(&copySplitter{in: in, piece: piece}, io.Discard)
		b.SetMaxBodyLen(piece)
		_, err := b.ReceiveStartupMessage()
		var m pgproto3.FrontendMessage
		var got []byte
		for done := false; err == nil && !done; _, done = m.(*pgproto3.CopyDone) {
			m, err = b.Receive()
			if d, ok := m.(*pgproto3.CopyData); ok {
				got = append(got, d.Data...)
			}
		}
		if err != nil || !bytes.Equal(got, data) {
			t.Errorf("%d bytes: received %d, %v", size, len(got), err)
		}
		if _, err := b.Receive(); err == nil {
			t.Error("the limit must still apply to other messages")
		}
	}
}
