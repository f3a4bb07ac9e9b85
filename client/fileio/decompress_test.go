package fileio

import (
	"bytes"
	"compress/gzip"
	"io"
	"strings"
	"testing"
)

// TestMaxRatio checks that a file with an excessive compression ratio is refused unless it is
// small.
func TestMaxRatio(t *testing.T) {
	for text, ok := range map[string]bool{
		strings.Repeat("\x00", ratioExemptBytes):   true,
		strings.Repeat("\x00", 2*ratioExemptBytes): false,
	} {
		var b bytes.Buffer
		z := gzip.NewWriter(&b)
		if _, err := io.WriteString(z, text); err != nil || z.Close() != nil {
			t.Fatal(err)
		}
		in, err := Decompress(bytes.NewReader(b.Bytes()))
		if err == nil {
			_, err = io.Copy(io.Discard, in)
		}
		if (err == nil) != ok {
			t.Errorf("%d bytes in %d: %v", len(text), b.Len(), err)
		}
	}
}
