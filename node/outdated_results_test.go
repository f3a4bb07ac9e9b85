package node_test

import (
	"testing"

	"weir/protocol"
)

func TestOutdatedListsViewsThatVersion5Refuses(t *testing.T) {
	r := startRemovals(t, 4)
	execAll(t, r.owner, "CREATE STREAM s (v int, ts timestamp, WATERMARK FOR ts AS ts)",
		"CREATE TABLE t (v int PRIMARY KEY)")
	for name, definition := range map[string]string{
		"plain":  "VIEW plain AS SELECT last_value(v) FROM t",
		"stored": "MATERIALIZED VIEW stored AS SELECT last_value(v) FROM t",
		"running": `MATERIALIZED VIEW running AS SELECT window_end,
			sum(sum(v)) OVER (ORDER BY window_end)
			FROM SESSION(s, ts, '1 hour') GROUP BY 1 EMIT ON WINDOW CLOSE`,
	} {
		execAll(t, r.owner, "CREATE "+definition)
		found := false
		for _, o := range sure(r.client().Outdated(t.Context(), protocol.Newest, "")).Objects {
			if o.Name == "public."+name {
				found = true
				wantMatch(t, o.Obstacle, "refuses to define it again")
			}
		}
		if !found {
			t.Errorf("%s is not listed", name)
		}
	}
}
