package load

import (
	"bytes"
	"io"
	"os"
	"testing"
)

// FuzzText checks that no Parquet file makes the reader panic.
func FuzzText(f *testing.F) {
	for _, name := range []string{"types.parquet", "spark.parquet"} {
		text, err := os.ReadFile("testdata/" + name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text)
		f.Add(text[:len(text)/2])
	}
	f.Fuzz(func(t *testing.T, in []byte) {
		table, err := openParquet(bytes.NewReader(in), int64(len(in)))
		if err != nil {
			return
		}
		if _, err := io.Copy(io.Discard, io.LimitReader(table.Text(), 1<<20)); err != nil {
			t.Log(err)
		}
	})
}
