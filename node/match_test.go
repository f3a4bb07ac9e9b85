package node_test

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/node"
	"weir/node/nodetest"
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

func TestMatchRecognizeAggregatesInTheOrderOfTheType(t *testing.T) {
	address := node.ServeWithoutConsensus(t, newestVersion)
	c, err := pgconn.Connect(t.Context(), "postgres://weir@"+address+"/weir")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context())
	const query = `SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts
		MEASURES concat_ws(' ', min(l), max(A.l), max(ip), min(a), min(net)) AS x
		PATTERN (A{2,}) DEFINE A AS max(A.l) < 'fatal')`
	const want = "low high 10.0.0.10 [0:0]={1} 9.0.0.1"
	nodetest.ExpectAll(t, c, "CREATE TYPE level AS ENUM ('low', 'high', 'fatal')", "",
		"CREATE TABLE t (ts timestamp, l level, ip inet, a int[], ls level[])", "",
		"ALTER TABLE t ADD net cidr DEFAULT '9.0.0.1/32'", "",
		"CREATE MATERIALIZED VIEW v AS "+query, "",
		`INSERT INTO t VALUES ('2026-01-01', 'high', '10.0.0.10', '{1}'),
			('2026-01-02', 'low', '10.0.0.9', '[0:0]={1}'), ('2026-01-03', 'fatal', '::1', '{}')`, "",
		query, want, "TABLE v", want,
		"SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES max(ls) AS x PATTERN (A+))", "0A000")
}
