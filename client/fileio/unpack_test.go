package fileio

import (
	"bytes"
	"compress/gzip"
	"io"
	"strings"
	"testing"
)

// TestMaxRatio: a file whose bytes stand for more than any table's do is refused, a small one
// is not.
func TestMaxRatio(t *testing.T) {
	for text, ok := range map[string]bool{
		strings.Repeat("\x00", anyway):   true,
		strings.Repeat("\x00", 2*anyway): false,
	} {
		var b bytes.Buffer
		z := gzip.NewWriter(&b)
		if _, err := io.WriteString(z, text); err != nil || z.Close() != nil {
			t.Fatal(err)
		}
		in, err := OpenUnpack(bytes.NewReader(b.Bytes()))
		if err == nil {
			_, err = io.Copy(io.Discard, in)
		}
		if (err == nil) != ok {
			t.Errorf("%d bytes in %d: %v", len(text), b.Len(), err)
		}
	}
}
