package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/node/nodetest"
)

// benchRows is the number of rows per iteration of BenchmarkExport.
const benchRows = 1_000_000

// benchCSV returns benchRows readings as CSV.
func benchCSV() string {
	var b strings.Builder
	b.WriteString("n,meter,at,kwh\n")
	for i := range benchRows {
		fmt.Fprintf(&b, "%d,meter%d,2026-03-04 %02d:%02d:%02d,%d.%03d\n", i, i%5000, i/3600%24, i/60%60,
			i%60, i%1000, i%997)
	}
	return b.String()
}

// BenchmarkExport writes a stream of a million rows to CSV and Parquet. For comparison, psql copies
// the stream from the same node, and DuckDB converts the same rows from the other format.
func BenchmarkExport(b *testing.B) {
	key, err := client.GenerateKey("bench")
	if err != nil {
		b.Fatal(err)
	}
	n := nodetest.Start(b, nodetest.Signs(key.Private))
	conn, err := pgx.Connect(b.Context(), n.DSN("weir"))
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close(b.Context())
	const stream = "CREATE STREAM big (n bigint, meter text, at timestamp, kwh numeric(10,3))"
	if _, err := conn.Exec(b.Context(), stream); err != nil {
		b.Fatal(err)
	}
	c, err := client.New(n.URL())
	if err != nil {
		b.Fatal(err)
	}
	defer c.Close()
	w, err := c.NewWriter(b.Context(), client.WriterConfig{
		Key: key, Role: "weir", Writer: "bench", Relation: "big",
	})
	if err != nil {
		b.Fatal(err)
	}
	src, err := client.NewCSV(strings.NewReader(benchCSV()), w.Schema())
	if err != nil {
		b.Fatal(err)
	}
	if _, err := client.Load(b.Context(), w, src, client.LoadConfig{}); err != nil {
		b.Fatal(err)
	}
	dir := b.TempDir()
	csv, parquet := filepath.Join(dir, "big.csv"), filepath.Join(dir, "big.parquet")
	other := filepath.Join(dir, "other")
	duck := func(from string) []string {
		return []string{"python3", "-c", fmt.Sprintf("import duckdb; duckdb.sql(\"COPY (FROM '%s') TO "+
			"'%s.%s'\")", from, other, map[string]string{csv: "parquet", parquet: "csv"}[from])}
	}
	for _, one := range []struct {
		name string
		args []string
	}{
		{"weir-csv", []string{"big", "--to", csv}},
		{"weir-parquet", []string{"big", "--to", parquet}},
		{"psql-csv", []string{"psql", n.DSN("weir"), "-qc", `\copy big to '` + other + `' csv header`}},
		{"duckdb-csv", duck(parquet)},
		{"duckdb-parquet", duck(csv)},
	} {
		b.Run(one.name, func(b *testing.B) {
			for b.Loop() {
				if strings.HasPrefix(one.name, "weir") {
					if status := runExportCommand(b.Context(), n.URL(), os.Stdout, os.Stderr,
						one.args...); status != 0 {
						b.Fatal(status)
					}
					continue
				}
				cmd := exec.CommandContext(b.Context(), one.args[0], one.args[1:]...)
				if out, err := cmd.CombinedOutput(); err != nil {
					b.Skipf("%v: %s", err, out)
				}
			}
			b.ReportMetric(float64(benchRows)*float64(b.N)/b.Elapsed().Seconds(), "rows/s")
		})
	}
}
