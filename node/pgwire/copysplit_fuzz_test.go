package pgwire

import (
	"encoding/binary"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
)

// FuzzCopySplitter checks that splitting changes nothing but the boundaries of CopyData messages.
func FuzzCopySplitter(f *testing.F) {
	const startup = "\x00\x00\x00\x05s"
	f.Add([]byte("d\x00\x00\x00\x0d123456789c\x00\x00\x00\x04Q\x00\x00\x00\x0aquery\x00"), uint8(3))
	// content lists the messages, but each byte of CopyData by itself. ok is false if one is invalid.
	content := func(b []byte) (parts []string, longest int, ok bool) {
		for len(b) >= 5 {
			end := 1 + int64(binary.BigEndian.Uint32(b[1:]))
			if end < 5 || end > int64(len(b)) {
				break
			}
			if b[0] == 'd' {
				for _, c := range b[5:end] {
					parts = append(parts, string([]byte{c}))
				}
				longest = max(longest, int(end)-5)
			} else {
				parts = append(parts, string(b[:end]))
			}
			b = b[end:]
		}
		return parts, longest, len(b) == 0
	}
	f.Fuzz(func(t *testing.T, messages []byte, size uint8) {
		in := iotest.HalfReader(strings.NewReader(startup + string(messages)))
		s := &copySplitter{in: in, piece: 1 + int(size)}
		out, err := io.ReadAll(s)
		want, _, valid := content(messages)
		if !valid {
			return
		}
		got, longest, ok := content(out[len(startup):])
		if err != nil || !ok || longest > s.piece || !slices.Equal(got, want) {
			t.Errorf("got %q, %v", out, err)
		}
	})
}
