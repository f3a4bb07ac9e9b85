package load_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/client/load"
)

// BenchmarkOpen reads a valid file as weir load does: it detects the format, validates the rows and
// returns them.
func BenchmarkOpen(b *testing.B) {
	s := schemaOf(b, readings)
	const rows = 100_000
	var text strings.Builder
	text.WriteString("id,name,at,price\n")
	for i := range rows {
		fmt.Fprintf(&text, "%d,n%d,2001-01-01 00:00:00,%d.5\n", i, i, i)
	}
	cols := s.NewColumns(1000)
	b.SetBytes(int64(text.Len()))
	for b.Loop() {
		src, err := load.OpenFile(strings.NewReader(text.String()), s, load.FileConfig{})
		if err != nil {
			b.Fatal(err)
		}
		for n := 1; n > 0; {
			for _, c := range cols {
				c.Reset()
			}
			if n, err = src.Fill(cols, 1000); err != nil {
				b.Fatal(err)
			}
		}
	}
	b.ReportMetric(float64(rows*b.N)/b.Elapsed().Seconds(), "rows/s")
}
