package nodetest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/cputime"
	"weir/node/nodetest"
)

// BenchmarkSelect measures the CPU time of short queries, from the client's text to the rows.
func BenchmarkSelect(b *testing.B) {
	conn, err := pgconn.Connect(b.Context(), nodetest.Start(b).DSN("weir"))
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close(b.Context())
	run := func(b *testing.B, text string) {
		if _, err := conn.Exec(b.Context(), text).ReadAll(); err != nil {
			b.Fatal(text, err)
		}
	}
	run(b, `CREATE TABLE t (id bigint PRIMARY KEY, k bigint, url text, made timestamp);
		CREATE STREAM s (id bigint, k bigint, url text, made timestamp)`)
	for lo := 0; lo < 100_000; lo += 5000 {
		for _, into := range []string{"t", "s"} {
			run(b, fmt.Sprintf(`INSERT INTO %s SELECT g, g %% 1000, 'https://example.org/' || g,
				'2026-01-01' FROM generate_series(%d, %d) g`, into, lo, lo+4999))
		}
	}
	for _, text := range []string{
		"SELECT * FROM t WHERE id = $", "SELECT * FROM s WHERE id = $", "SELECT $",
		"SELECT count(*) FROM t", "SELECT count(*) FROM s",
	} {
		b.Run(text, func(b *testing.B) {
			run(b, strings.ReplaceAll(text, "$", "0"))
			began := cputime.Now()
			for i := 0; b.Loop(); i++ {
				run(b, strings.ReplaceAll(text, "$", fmt.Sprint(i*7919%100_000)))
			}
			b.ReportMetric((cputime.Now()-began).Seconds()*1e6/float64(b.N), "cpu-us/op")
		})
	}
}
