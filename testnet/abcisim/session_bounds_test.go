package abcisim

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/protocol"
)

// Views of version 3 keep their meaning after the upgrade. In new ones, a row at the end of a
// session still joins it, and a match must be shorter than WITHIN.
func TestRowsExactlyOneIntervalApart(t *testing.T) {
	sessions := func(name, call string) string {
		return "CREATE MATERIALIZED VIEW " + name + " AS SELECT window_end, " + call +
			" FROM SESSION(s, ts, INTERVAL '5 minutes') GROUP BY 1 EMIT ON WINDOW CLOSE;"
	}
	pairs := func(name, within string) string {
		return "CREATE MATERIALIZED VIEW " + name + " AS SELECT * FROM s MATCH_RECOGNIZE (ORDER BY ts " +
			"MEASURES y.v AS v PATTERN (x y) WITHIN INTERVAL '" + within + "' DEFINE y AS y.v > 0)"
	}
	const advance = "ALTER STREAM s ADVANCE WATERMARK TO "
	x := votedUpgradeFrom(t, 3, protocol.UpgradeName("", 4), "checkpoint_blocks=1")
	x.SignAs("alpha")
	x.MustExec("CREATE STREAM s (v int, ts timestamp, WATERMARK FOR ts AS ts);" +
		sessions("old", "sum(v)") + pairs("old_pairs", "5 minutes"))
	for _, org := range fourOrgs {
		x.supports(org)
	}
	for x.Height() < 15 {
		x.Block(nil)
	}
	x.SignAs("alpha")
	x.MustExec(sessions("summed", "sum(v)") + sessions("listed", "array_agg(v)") +
		pairs("pairs", "5 minutes"))
	x.MustExec("INSERT INTO s VALUES (1, '2025-01-01');" + advance + "'2025-01-01 00:05';" +
		"INSERT INTO s VALUES (2, '2025-01-01 00:05');" + advance + "'2025-01-01 00:10'")
	x.Restart()
	x.expect(x.Query(`SELECT (SELECT count(*) FROM old), (SELECT count(*) FROM old_pairs),
		(SELECT count(*) FROM summed), (SELECT count(*) FROM pairs)`), "2 | 1 | 0 | 0")
	x.MustExec(advance + "'2025-01-01 00:10:00.000001'")
	x.expect(x.Query("SELECT * FROM summed NATURAL JOIN listed"), "2025-01-01 00:10:00 | 3 | {1,2}")
	x.expect(x.Exec(pairs("never", "1 microsecond"), false), "ERROR 22023")
	x.MustExec(pairs("ties", "2 microseconds"))
}

// A late row that moves the oldest open session back pays for the closed ones that it passes, which
// are examined again if the row is retracted. Without allowed_lateness, none is passed twice.
func TestLateRowPaysForClosedSessions(t *testing.T) {
	x := newScript(t, &datadriven.TestData{})
	x.MustExec(`CREATE STREAM s (k int, at timestamp, WATERMARK FOR at AS at);
		CREATE MATERIALIZED VIEW v WITH (allowed_lateness = '1 second') AS SELECT window_end, count(*)
		  FROM SESSION(s, at, INTERVAL '1 hour', k) GROUP BY k, 1 EMIT ON WINDOW CLOSE;
		INSERT INTO s SELECT k, '2025-01-01 00:50' FROM generate_series(1, 8000) k;
		INSERT INTO s VALUES (0, '2025-01-01 01:00'), (0, '2025-01-01 01:50'), (0, '2025-01-01 02:40')`)
	work := func(at string) uint64 {
		x.MustExec(fmt.Sprintf("INSERT INTO s VALUES (0, '2025-01-01 %s')", at))
		return x.LastBlock.Work
	}
	if after, before := work("00:55"), work("00:30"); before < after+1000 {
		t.Errorf("%d units before the closed sessions, and %d after them", before, after)
	}
}
