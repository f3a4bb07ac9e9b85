package main

import (
	"fmt"
	"io"
	"os"
	"testing"
	"time"

	"weir/internal/cputime"
)

// BenchmarkCatchUp follows a table of 50,000 rows with proofs, over blocks that are no longer in
// memory. Each block changes one row. The CPU time includes both the node and the command.
func BenchmarkCatchUp(b *testing.B) {
	const blocks = 300
	w := newSingleNode(b)
	first := w.run(b, "CREATE TABLE big (id bigint PRIMARY KEY, v text)",
		"INSERT INTO big SELECT g, 'a row of some length ' || g FROM generate_series(1, 50000) g")
	for i := range blocks + 70 {
		w.run(b, fmt.Sprintf("UPDATE big SET v = 'changed %d' WHERE id = %d", i, i*7919%50000+1))
	}
	var took, worked time.Duration
	for b.Loop() {
		start, cpu := time.Now(), cputime.Now()
		status := runSubscribeCommand(b.Context(), w.url, io.Discard, os.Stderr, "big", "--prove",
			"--trust",
			w.genesis,
			"--from-height", fmt.Sprint(first), "--to-height", fmt.Sprint(first+blocks))
		if status != 0 {
			b.Fatal(status)
		}
		took, worked = took+time.Since(start), worked+cputime.Now()-cpu
	}
	b.ReportMetric(float64(blocks*b.N)/took.Minutes(), "blocks/min")
	b.ReportMetric(float64(worked.Microseconds())/1000/float64(blocks*b.N), "cpu-ms/block")
}
