package node_test

import (
	"testing"

	"weir/node/nodetest"
)

func TestShowListsRelationsOfSearchPath(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url())
	runEach(t, c, "CREATE SCHEMA shop", "CREATE STREAM s (n int)", "CREATE VIEW v AS TABLE s",
		"CREATE STREAM shop.t (n int)", "CREATE MATERIALIZED VIEW shop.m AS SELECT count(*) FROM s")
	nodetest.ExpectAll(t, c, "SHOW TABLES", "s", "SHOW STREAMS", "s", "SHOW VIEWS", "v",
		"SET search_path = shop", "", "SHOW TABLES", "t", "SHOW STREAMS", "t", "SHOW VIEWS", "m",
		"SET search_path = public, shop", "", "SHOW MATERIALIZED VIEWS", "m")
}
