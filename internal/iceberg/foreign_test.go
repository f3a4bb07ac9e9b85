package iceberg

import "testing"

// FuzzDecodeForeign reads a data file that another program may have rewritten. It does not bound
// allocation, since parquet-go trusts the sizes that a file states.
func FuzzDecodeForeign(f *testing.F) {
	s, cols := sample()
	f.Add(must(s.Encode(cols)))
	f.Fuzz(func(t *testing.T, file []byte) {
		for i, c := range s.DecodeForeign(file, 2) {
			if c.Len() != 2 {
				t.Errorf("column %d has %d rows", i, c.Len())
			}
		}
	})
}
