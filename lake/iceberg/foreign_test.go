package iceberg

import (
	"bytes"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"
)

// FuzzDecodeForeign reads a data file that another program may have rewritten. It does not use
// fuzztest.Bounded, since a small file can be a valid encoding of MaxValues values.
func FuzzDecodeForeign(f *testing.F) {
	s, cols := sample()
	own := must(s.Encode(cols))
	f.Add(own)
	for _, codec := range []compress.Codec{&parquet.Uncompressed, &parquet.Snappy} {
		var b bytes.Buffer
		r := parquet.NewReader(bytes.NewReader(own))
		w := parquet.NewWriter(&b, r.Schema(), parquet.Compression(codec))
		must(parquet.CopyRows(w, struct{ parquet.RowReader }{r}))
		if w.Close() != nil || s.DecodeForeign(b.Bytes(), 2) == nil {
			f.Fatalf("the seed with %s is refused", codec)
		}
		f.Add(b.Bytes())
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		for i, c := range s.DecodeForeign(file, 2) {
			if c.Len() != 2 {
				t.Errorf("column %d has %d rows", i, c.Len())
			}
		}
	})
}
