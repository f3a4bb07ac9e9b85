package sqltest_test

import (
	"testing"

	"weir/node/nodetest"
	"weir/protocol"
)

func TestEmitDoesNotSplitAGroupOfDifferentWindows(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	nodetest.ExpectAll(t, c,
		"CREATE STREAM e (ts timestamp NOT NULL, WATERMARK FOR ts AS ts)", "",
		`CREATE MATERIALIZED VIEW m AS SELECT window_start, count(*) FROM (
			SELECT window_start, window_end FROM TUMBLE(e, ts, interval '1 minute') UNION ALL
			SELECT window_start, window_end FROM TUMBLE(e, ts, interval '5 minutes')) u
		GROUP BY window_start EMIT ON WINDOW CLOSE`, "",
		"INSERT INTO e VALUES ('2024-01-01 00:00:10'), ('2024-01-01 00:01:10')", "",
		"INSERT INTO e VALUES ('2024-01-01 01:00')", "",
		"SELECT count FROM m WHERE window_start = '2024-01-01'", "3",
	)
}
