package load_test

import (
	"fmt"
	"strings"
	"testing"
)

// The rows of a file must never make each other late, whatever their order. That includes rows
// after the part that is validated first, and event times in a generated column. A sorted file
// closes windows as it loads.
func TestRowsOfOneFileAreNeverLate(t *testing.T) {
	p := newFixture(t)
	const rows, first = 20_000, 1_704_067_200_000
	for i, c := range []struct {
		checked int64
		minute  func(row int) int
		early   bool // windows close before the last batch
	}{
		{0, func(row int) int { return rows - 1 - row }, false},
		{1 << 10, func(row int) int { return (row + 1) % rows }, false},
		{1 << 10, func(row int) int { return row }, true},
	} {
		p.exec(fmt.Sprintf(`CREATE STREAM s%d (ms bigint,
			ts timestamptz NOT NULL GENERATED ALWAYS AS (to_timestamp(ms / 1000.0)) STORED,
			WATERMARK FOR ts AS ts);
			CREATE MATERIALIZED VIEW v%[1]d AS SELECT date_trunc('hour', ts), count(*) AS n FROM s%[1]d
			GROUP BY 1 EMIT ON WINDOW CLOSE`, i))
		var text strings.Builder
		text.WriteString("ms\n")
		for row := range rows {
			fmt.Fprintln(&text, first+60_000*c.minute(row))
		}
		p.write("a.csv", text.String())
		job := p.job
		job.Writer.Relation, job.Writer.InFlight = fmt.Sprint("s", i), 1
		job.Batch, job.File.Checked, job.Complete = 3000, c.checked, true
		res, err := job.Run(t.Context(), "a.csv")
		if err != nil || res.Rows != rows || res.Late != 0 || res.Rejected != 0 {
			t.Fatalf("file %d: %+v, %v", i, res, err)
		}
		p.rows(fmt.Sprintf("SELECT sum(n)::text FROM v%d", i), "19980")
		p.rows(fmt.Sprintf("SELECT (count(*) > 0)::text FROM v%d AS OF HEIGHT %d", i, res.Height-1),
			fmt.Sprint(c.early))
	}
}
