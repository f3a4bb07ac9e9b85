package abcisim

import (
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
)

// An application that calls itself quiet must stay unchanged, or a sleeping network would be late.
func TestNothingHappensWhileQuiet(t *testing.T) {
	const step = 12 * time.Second
	for name, schema := range map[string]string{
		"idle timeout": `CREATE STREAM s (ts timestamptz, WATERMARK FOR ts AS ts)
			  WITH (idle_timeout = '1 minute');
			CREATE MATERIALIZED VIEW v AS SELECT window_start, count(*)
			  FROM TUMBLE(s, ts, INTERVAL '2 minutes') GROUP BY window_start EMIT ON WINDOW CLOSE`,
		"temporal filter": `CREATE STREAM s (ts timestamptz);
			CREATE MATERIALIZED VIEW v AS SELECT ts FROM s WHERE ts > now() - INTERVAL '1 minute'`,
	} {
		t.Run(name, func(t *testing.T) {
			x := newScript(t, &datadriven.TestData{Cmd: "exec"})
			x.KeepOneNode()
			x.MustExec(schema)
			x.MustExec("INSERT INTO s VALUES ('" + x.now.UTC().Format(time.RFC3339) + "')")
			rows, quietSteps := x.StoredRows("v"), 0
			for range 15 {
				before, quiet := x.LastBlock.AppHash, x.App().QuietFor(x.now, step) == step
				x.Advance(step - time.Second)
				if x.Block(nil); quiet {
					quietSteps++
				}
				if quiet && x.LastBlock.AppHash != before {
					t.Errorf("block %d changed a quiet state", x.Height())
				}
			}
			if x.StoredRows("v") == rows || quietSteps < 10 {
				t.Errorf("the view went from %d to %d rows, with %d quiet steps", rows, x.StoredRows("v"),
					quietSteps)
			}
		})
	}
}

func TestQuietEndsWithTheEpoch(t *testing.T) {
	x := newScript(t, &datadriven.TestData{Cmd: "exec"})
	x.Block(nil)
	end := x.now.Truncate(10 * time.Minute).Add(10 * time.Minute)
	for before, want := range map[time.Duration]time.Duration{
		time.Minute: 30 * time.Second, time.Second: time.Second, -time.Second: 0,
	} {
		if got := x.App().QuietFor(end.Add(-before), time.Hour); got != want {
			t.Errorf("%v before the election it is quiet for %v", before, got)
		}
	}
}
