package node_test

import (
	"path/filepath"
	"testing"

	"weir/protocol"
)

// A dump has each stream in order, but one stream after the other.
func TestDumpWarnsOfOrderAcrossStreams(t *testing.T) {
	url := roleURL("weir", serveRoles(t, protocol.Newest))
	runPSQL(t, url, `CREATE STREAM a (v int) WITH (corrections = true); CREATE STREAM b (v int);
		CREATE MATERIALIZED VIEW united AS TABLE a UNION ALL TABLE b;
		CREATE VIEW plain AS TABLE a UNION ALL TABLE b;
		CREATE MATERIALIZED VIEW positive AS SELECT v FROM united WHERE v > 0;
		CREATE MATERIALIZED VIEW total AS SELECT sum(v) FROM united;
		CREATE MATERIALIZED VIEW copied AS TABLE a;
		CREATE MATERIALIZED VIEW last_a AS SELECT last_value(v) FROM copied;
		CREATE MATERIALIZED VIEW w1 AS SELECT last_value(v ORDER BY v > 0) FROM positive;
		CREATE MATERIALIZED VIEW w2 AS SELECT last_value(v ORDER BY v > 0) FROM plain;
		CREATE VIEW w3 AS SELECT last_value(v ORDER BY v > 0) FROM plain;
		BEGIN; INSERT INTO b VALUES (5); INSERT INTO a VALUES (2); COMMIT;`)
	expectRows(t, url, "SELECT * FROM w1 UNION ALL TABLE w2 UNION ALL TABLE w3", "2 2 2")
	file := filepath.Join(t.TempDir(), "dump")
	expectText(t, runProgram(t, "pg_dump", "", "-f", file, "-d", acceptingLosses(url)),
		"across streams, which a dump does not keep: public.w1, public.w2, public.w3\n")
}
