package node_test

import (
	"testing"

	"weir/node/nodetest"
)

func TestShowSourcesOmitsTablesWithoutKeys(t *testing.T) {
	nodetest.ExpectAll(t, nodetest.Connect(t, newNetwork(t).url()),
		"CREATE TABLE t (n int); CREATE STREAM s (n int)", "", "SHOW SOURCES", "s")
}
