package iceberg

import (
	"testing"

	"weir/internal/fuzztest"
)

// FuzzDecodeForeign reads a data file that another program may have rewritten.
func FuzzDecodeForeign(f *testing.F) {
	s, cols := sample()
	f.Add(must(s.Encode(cols)))
	f.Fuzz(func(t *testing.T, file []byte) {
		fuzztest.Bounded(t, len(file), func() {
			for i, c := range s.DecodeForeign(file, 2) {
				if c.Len() != 2 {
					t.Errorf("column %d has %d rows", i, c.Len())
				}
			}
		})
	})
}
