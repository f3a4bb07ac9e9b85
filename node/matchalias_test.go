package node_test

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/node"
)

func TestMatchRecognizeAfterAnAliasApplies(t *testing.T) {
	address := node.ServeWithoutConsensus(t, newestVersion)
	c, err := pgx.Connect(t.Context(), "postgres://weir@"+address+"/weir")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context())
	_, err = c.Exec(t.Context(), `CREATE TABLE t (ts timestamptz);
		INSERT INTO t SELECT now() FROM generate_series(1, 3)`)
	if err != nil {
		t.Fatal(err)
	}
	for _, from := range []string{"t", "t q (ts)", "(SELECT ts FROM t) q", "(TABLE t) q (ts)"} {
		var n int
		err := c.QueryRow(t.Context(), "SELECT * FROM "+from+
			" MATCH_RECOGNIZE (ORDER BY ts MEASURES count(*) AS n PATTERN (A+) DEFINE A AS true)").Scan(&n)
		if n != 3 || err != nil {
			t.Errorf("FROM %s: %d, %v", from, n, err)
		}
	}
}
