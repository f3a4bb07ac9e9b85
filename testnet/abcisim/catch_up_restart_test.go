package abcisim

import (
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
)

// Late changes wait in the queue of a frontier while a catch-up reads rows. A node that restarts
// before the next piece must apply them in the same pass as the others, and be charged the same.
func TestCatchUpWorkDiffersAfterRestart(t *testing.T) {
	for name, view := range map[string]string{
		"expiring rows": "WITH (allowed_lateness = '1 second') AS SELECT a.k, b.at FROM s a " +
			"ASOF JOIN s b ON a.k = b.k AND a.at >= b.at WHERE a.at + INTERVAL '10 minutes' > now()",
		"sessions": "AS SELECT k, window_end FROM SESSION(s, at, INTERVAL '1 minute', k) " +
			"GROUP BY 1, 2 EMIT ON WINDOW CLOSE",
	} {
		t.Run(name, func(t *testing.T) {
			x := newScript(t, &datadriven.TestData{
				Cmd: "network", CmdArgs: arguments("checkpoint_blocks=1", "backfill_rows=1"),
			})
			x.MustExec("CREATE STREAM s (k int, at timestamptz, WATERMARK FOR at AS at);" +
				"CREATE MATERIALIZED VIEW v " + view)
			base := "'" + x.now.UTC().Format(time.DateTime) + "'::timestamptz"
			insert := func(keys, seconds string) {
				x.MustExec("INSERT INTO s SELECT k, " + base + " - n * INTERVAL '1 second' " +
					"FROM generate_series(" + keys + ") k, unnest(ARRAY[" + seconds + "]) n")
			}
			insert("1, 100", "110")
			insert("0, 0", "100, 50, 0")
			x.MustExec("ALTER MATERIALIZED VIEW v SUSPEND")
			x.now = x.now.Add(time.Hour)
			insert("0, 0", "120, 121")
			x.MustExec("ALTER MATERIALIZED VIEW v RESUME")
			for range 4 {
				if err := x.crash(x.nodes[1]); err != nil {
					t.Fatal(err)
				}
				x.Block(nil)
			}
			if status := x.status(); !strings.Contains(status, "live") {
				t.Error(status)
			}
		})
	}
}
