package sidecar

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"testing"
)

func frameSizes(header uint32, body uint64) []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint32(nil, header), body)
}

// FuzzRequest checks that a request takes exactly its frame from the input. The parent process is
// trusted with the sizes that it announces, so they stay small here.
func FuzzRequest(f *testing.F) {
	const hello = `{"id": 1, "op": "hello", "handle": 2, "args": {"a": [null]}}`
	f.Add(uint16(len(hello)), uint16(4), []byte(hello+"body, and the next frame"))
	f.Fuzz(func(t *testing.T, header, body uint16, b []byte) {
		in := bytes.NewReader(append(frameSizes(uint32(header), uint64(body)), b...))
		r, err := readRequest(in)
		switch end := int(header) + int(body); {
		case end > len(b):
			if !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
				t.Errorf("a truncated frame gives %v", err)
			}
		case in.Len() != len(b)-end:
			t.Errorf("%d bytes are left, want %d", in.Len(), len(b)-end)
		case err == nil && !bytes.Equal(r.body, b[header:end]):
			t.Errorf("the body is %q", r.body)
		}
	})
}

func TestFrameLimit(t *testing.T) {
	for _, over := range []uint32{0, 1} {
		size := maxFrameBytes + over
		for _, sizes := range [][]byte{frameSizes(size, 0), frameSizes(0, uint64(size))} {
			if _, err := readRequest(bytes.NewReader(sizes)); errors.Is(err, io.EOF) != (over == 0) {
				t.Errorf("%x: %v", sizes, err)
			}
		}
	}
}
