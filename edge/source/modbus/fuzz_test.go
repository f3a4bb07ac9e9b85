package modbus

import (
	"bytes"
	"encoding/binary"
	"io"
	"slices"
	"testing"
	"time"
)

type discardingStream struct{ io.ReadWriteCloser }

func (discardingStream) Write(b []byte) (int, error)      { return len(b), nil }
func (discardingStream) SetWriteDeadline(time.Time) error { return nil }

// FuzzResponseTCP checks that a response has the number of its request and a valid length, however
// the connection divides the bytes.
func FuzzResponseTCP(f *testing.F) {
	const pdu = "\x00\x00\x00\x05\x07\x03\x02ab"
	f.Add([]byte("\x00\x09"+pdu+"\x00\x01"+pdu), uint8(3))
	exchange := func(t *testing.T, data []byte, size int) []byte {
		c := &connection{stream: discardingStream{}, received: make(chan []byte, len(data)), err: io.EOF}
		for piece := range slices.Chunk(data, size) {
			c.received <- piece
		}
		close(c.received)
		response, _ := (&link{conn: c}).exchangeTCP(t.Context(), time.Hour, []byte{7, 3, 0, 0, 0, 1})
		return response
	}
	f.Fuzz(func(t *testing.T, data []byte, size uint8) {
		response := exchange(t, data, 1+len(data))
		if divided := exchange(t, data, 1+int(size)); !bytes.Equal(divided, response) {
			t.Errorf("%x, but %x in pieces", response, divided)
		}
		header := binary.BigEndian.AppendUint32([]byte{0, 1}, uint32(len(response)))
		if response != nil && (len(response) < 3 || !bytes.Contains(data, append(header, response...))) {
			t.Errorf("%x is taken for the response", response)
		}
	})
}
