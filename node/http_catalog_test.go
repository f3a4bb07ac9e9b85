package node_test

import (
	"fmt"
	"testing"

	"weir/node/nodetest"
)

func TestCatalogQueryOverHTTPObservesItsClauses(t *testing.T) {
	n := newNetwork(t)
	c := nodetest.Connect(t, n.url())
	runEach(t, c, "CREATE TABLE t1 (n int)")
	height := n.height(t)
	asOf := fmt.Sprint(" AS OF HEIGHT ", height)
	runEach(t, c, "CREATE TABLE t2 (n int)")
	got := n.ask(t, "SET STATEMENT timezone = 'Asia/Tokyo' FOR SELECT to_timestamp(0) "+
		"FROM pg_tables WHERE tablename LIKE 't_'"+asOf)
	if got.Height != height || len(got.Rows) != 1 || *got.Rows[0][0] != "1970-01-01 09:00:00+09" {
		t.Errorf("at height %d: %+v", height, got)
	}
	for _, text := range []string{"SELECT n FROM t1, pg_class", "EXPLAIN ANALYZE SELECT * FROM t1"} {
		if _, refused := n.tried(t, text+asOf); refused.SQLState != "0A000" {
			t.Errorf("%s reads a table without the caller's privileges: %v", text, refused)
		}
	}
}
