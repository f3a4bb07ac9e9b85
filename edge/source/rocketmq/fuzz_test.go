package rocketmq

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"io"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// sample encodes a message as a broker sends it.
func sample(magic uint32, flags int32, body string) []byte {
	b := binary.BigEndian.AppendUint32(make([]byte, 4), magic)
	b = append(b, make([]byte, 12)...)
	b = binary.BigEndian.AppendUint64(b, 41) // queue offset
	b = binary.BigEndian.AppendUint64(b, 7)  // commit log offset
	b = binary.BigEndian.AppendUint32(b, uint32(flags))
	b = binary.BigEndian.AppendUint64(b, 1000)
	b = append(b, make([]byte, hostSize(flags, bornV6))...)
	b = binary.BigEndian.AppendUint64(b, 2000)
	b = append(b, make([]byte, hostSize(flags, storedV6)+12)...)
	b = binary.BigEndian.AppendUint32(b, uint32(len(body)))
	b = append(b, body...)
	if magic == magic2 {
		b = append(b, 0)
	}
	b = append(b, "\x01t\x00\x0dTAGS\x01a\x02KEYS\x01k"...)
	binary.BigEndian.PutUint32(b, uint32(len(b)))
	return b
}

// TestParseMessage parses both message versions with IPv4 and IPv6 addresses, and rejects truncated
// messages.
func TestParseMessage(t *testing.T) {
	for _, magic := range []uint32{magic1, magic2} {
		for _, flags := range []int32{0, bornV6, bornV6 | storedV6} {
			one := sample(magic, flags, "body")
			r, s, rest, err := parseMessage(append(bytes.Clone(one), "next"...))
			if err != nil || r.Next != 42 || string(r.Body) != "body" || string(r.Key) != "k" ||
				r.At.UnixMilli() != 1000 || s != (storeID{2000, 7}) || string(rest) != "next" {
				t.Errorf("%x, %d: %+v %+v %q: %v", magic, flags, r, s, rest, err)
			}
			for n := range one {
				torn := bytes.Clone(one[:n])
				if n >= 4 {
					binary.BigEndian.PutUint32(torn, uint32(n))
				}
				if _, _, _, err := parseMessage(torn); err == nil {
					t.Errorf("%d of %d bytes are a message", n, len(one))
				}
			}
		}
	}
}

// FuzzParseMessage checks that any input yields a message or an error.
func FuzzParseMessage(f *testing.F) {
	f.Add(sample(magic1, 0, "a"))
	f.Add(sample(magic2, bornV6|compressed, "b"))
	f.Add(sample(magic1, compressed|1<<compression, "c"))
	f.Add(sample(magic1, compressed|2<<compression, "d"))
	f.Fuzz(func(t *testing.T, data []byte) {
		for len(data) > 0 {
			_, _, rest, err := parseMessage(data)
			if err != nil {
				return
			}
			if len(rest) >= len(data) {
				t.Fatal("it does not end")
			}
			data = rest
		}
	})
}

// FuzzFrame checks that any input yields a response or an error.
func FuzzFrame(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x06\x00\x00\x00\x02{}"))
	f.Add([]byte("\xff\xff\xff\xff\x00\x00\x00\x02{}"))
	f.Fuzz(func(t *testing.T, data []byte) {
		h, body, err := readFrame(bytes.NewReader(data))
		if err == nil && (h == nil || len(body) > len(data)) {
			t.Errorf("%v and %d bytes of %d", h, len(body), len(data))
		}
	})
}

// TestLimits checks that oversized messages and responses are rejected before they use much memory.
func TestLimits(t *testing.T) {
	pack := func(size int) []byte {
		var out bytes.Buffer
		w, err := zlib.NewWriterLevel(&out, zlib.BestSpeed)
		if err != nil {
			t.Fatal(err)
		}
		piece := make([]byte, 1<<20)
		for ; size > 0; size -= len(piece) {
			piece = piece[:min(size, len(piece))]
			if _, err := w.Write(piece); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		return out.Bytes()
	}
	if out, err := decompress(pack(maxMessage), 0); err != nil || len(out) != maxMessage {
		t.Errorf("%d bytes: %v", len(out), err)
	}
	if _, err := decompress(pack(maxMessage+1), 0); err == nil {
		t.Error("a message may be longer than the limit")
	}
	for size, want := range map[uint32]bool{maxFrame: false, maxFrame + 1: true} {
		frame := binary.BigEndian.AppendUint32(nil, size)
		_, _, err := readFrame(bytes.NewReader(append(frame, 0, 0, 0, 2, '{', '}')))
		if refused := err != nil && !errors.Is(err, io.ErrUnexpectedEOF); refused != want {
			t.Errorf("an answer of %d bytes: %v", size, err)
		}
	}
}

// TestCompressed checks the compression algorithms that other clients use.
func TestCompressed(t *testing.T) {
	var frame bytes.Buffer
	l := lz4.NewWriter(&frame)
	if _, err := l.Write([]byte("text")); err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	z, err := zstd.NewWriter(nil)
	if err != nil {
		t.Fatal(err)
	}
	for algorithm, packed := range map[int32][]byte{
		1: frame.Bytes(), 2: z.EncodeAll([]byte("text"), nil),
	} {
		r, _, _, err := parseMessage(sample(magic1, compressed|algorithm<<compression, string(packed)))
		if err != nil || string(r.Body) != "text" {
			t.Errorf("%d: %q, %v", algorithm, r.Body, err)
		}
	}
}

// TestDamagedMessage checks that a producer cannot stop the reader with a corrupt message.
func TestDamagedMessage(t *testing.T) {
	r, _, rest, err := parseMessage(sample(magic1, compressed, "no zlib"))
	if err != nil || len(rest) != 0 || r.Gap == nil || r.Gap.Missing != 1 || r.Body != nil {
		t.Errorf("%+v, %v", r, err)
	}
}
