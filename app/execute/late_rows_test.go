package execute_test

import (
	"fmt"
	"strings"
	"testing"
)

// Proofs and attested answers quote the problems of the links behind them.
func TestLinkStatesTheLateRowsBelowItsSource(t *testing.T) {
	const days = `CREATE OR REPLACE MATERIALIZED VIEW days AS SELECT window_end, count(*) AS n
		FROM TUMBLE(s, ts, '%s') GROUP BY 1 EMIT ON WINDOW CLOSE;`
	s := newSource(t, "north", "CREATE STREAM s (ts timestamp, WATERMARK FOR ts AS ts);"+
		fmt.Sprintf(days, "1 day")+`CREATE MATERIALIZED VIEW b AS SELECT n FROM days;
		CREATE MATERIALIZED VIEW v AS SELECT sum(n)::bigint AS n FROM b`)
	r := newReader(t, "CREATE TABLE v (network text, n bigint) FROM NETWORK north VIEW v", s)
	for i, change := range []string{
		"INSERT INTO s VALUES ('2025-01-01'), ('2025-01-03')",
		"INSERT INTO s VALUES ('2025-01-01')",
		fmt.Sprintf(days, "1 month"),
	} {
		s.MustExec(change)
		for range 3 { // for the replacement
			s.Block(nil)
		}
		r.sync("v", s)
		status, _ := r.Snapshot().Status(r.RelationID("v"))
		if strings.Contains(status.Links, "the source lacks late rows") != (i == 1) ||
			status.Imports().Stale != "" {
			t.Errorf("after %s, the link has the status %q", change, status.Links)
		}
	}
}
