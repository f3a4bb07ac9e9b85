package training

import (
	"bytes"
	"testing"

	"weir/stream/model/train"
)

func FuzzPosition(f *testing.F) {
	for _, p := range []position{{0, 1, 1}, {2 * chunkRows, 2, train.MaxFeatures + 1}} {
		if got, ok := decodePosition(p.encode()); !ok || got != p {
			f.Errorf("%v decodes to %v, %t", p, got, ok)
		}
		f.Add(p.encode())
	}
	f.Add(position{chunkRows + 1, 1, 0}.encode())
	f.Add([]byte{0})
	f.Fuzz(func(t *testing.T, b []byte) {
		p, ok := decodePosition(b)
		if !ok {
			return
		}
		if !bytes.Equal(p.encode(), b) {
			t.Errorf("%x encodes again as %x", b, p.encode())
		}
		if p.columns < 1 || p.next < 0 || p.next/chunkRows > p.chunks {
			t.Errorf("%+v is outside its rows", p)
		}
	})
}
