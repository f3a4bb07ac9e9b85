package node_test

import "testing"

func TestShowSourcesOmitsTablesWithoutKeys(t *testing.T) {
	expectAll(t, connectTo(t, newNetwork(t).url()),
		"CREATE TABLE t (n int); CREATE STREAM s (n int)", "", "SHOW SOURCES", "s")
}
