package node_test

import (
	"testing"

	"weir/node/nodetest"
)

func TestChangefeedDoesNotMissRowsWithNewEnumLabel(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url()+"?statement_timeout=1min")
	runEach(t, c, "CREATE TYPE e AS ENUM ('low', 'mid')", "CREATE TABLE t (v e PRIMARY KEY)",
		"DECLARE ranked CURSOR FOR SUBSCRIBE (SELECT * FROM t WHERE v > 'low')",
		"DECLARE listed CURSOR FOR SUBSCRIBE (SELECT * FROM t WHERE v NOT IN ('low', 'mid'))",
		"DECLARE plain CURSOR FOR SUBSCRIBE t",
		"ALTER TYPE e ADD VALUE 'high'", "INSERT INTO t VALUES ('high')")
	nodetest.ExpectAll(t, c, "FETCH ranked", "55000", "FETCH listed", "", "FETCH plain", "")
}

func TestUpsertsNeedAUniqueKey(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url()+"?statement_timeout=1min")
	const declare = "DECLARE c CURSOR FOR SUBSCRIBE "
	runEach(t, c, "CREATE TABLE t (id int, a int[])", "ALTER TABLE t ADD PRIMARY KEY (id)")
	nodetest.ExpectAll(t, c, declare+"(SELECT id, unnest(a) FROM t) ENVELOPE UPSERT", "0A000")
	runEach(t, c, declare+"t ENVELOPE UPSERT", "INSERT INTO t VALUES (1)", "UPDATE t SET id = 2",
		"ALTER TABLE t DROP CONSTRAINT t_pkey", "INSERT INTO t VALUES (2)")
	nodetest.ExpectAll(t, c, "FETCH c", "", "FETCH 2 c", "", "FETCH c", "55000")
}

func TestSubscribeDoesNotIgnoreWritesInWith(t *testing.T) {
	nodetest.ExpectAll(t, nodetest.Connect(t, newNetwork(t).url()), "CREATE TABLE t (n int)", "",
		"DECLARE c CURSOR FOR SUBSCRIBE (WITH d AS (DELETE FROM t) TABLE t)", "0A000")
}
