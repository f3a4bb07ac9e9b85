package load_test

import (
	"bytes"
	"fmt"
	"os"
	"testing"
	"time"

	"weir/internal/cputime"
)

// BenchmarkLoad loads the million rows of docs/reference/performance.md into one in-process
// validator.
func BenchmarkLoad(b *testing.B) {
	const rows = 1_000_000
	p := newFixture(b)
	var text bytes.Buffer
	text.WriteString("at,meter,kwh\n")
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for i := range rows {
		fmt.Fprintf(&text, "%s,m%d,%.3f\n", start.Add(time.Duration(i/10)*time.Second).
			Format(time.DateTime), i%10, float64(i%5000)/1000)
	}
	if err := os.WriteFile("million.csv", text.Bytes(), 0o600); err != nil {
		b.Fatal(err)
	}
	p.exec("CREATE STREAM readings (at timestamp, meter text, kwh numeric(10,3), " +
		"WATERMARK FOR at AS at - INTERVAL '5 minutes')")
	p.job.Writer.Relation = "readings"
	p.job.File.Again = true
	before := cputime.Now()
	b.ResetTimer()
	for b.Loop() {
		res, err := p.job.Run(b.Context(), "million.csv")
		if err != nil || res.Rows != rows {
			b.Fatalf("%d rows: %v", res.Rows, err)
		}
	}
	b.ReportMetric((cputime.Now()-before).Seconds()/float64(b.N), "cpu-s/op")
	b.ReportMetric(float64(rows*b.N)/b.Elapsed().Seconds(), "rows/s")
}
