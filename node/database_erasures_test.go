package node_test

import (
	"testing"

	"weir/client"
	"weir/node"
)

// The network keeps the transactions of a private database, whatever the database has pruned.
func TestErasedRowsOfADatabaseStayInBlocks(t *testing.T) {
	t.Parallel()
	n := makeNetwork(t, func(*parameters) {})
	n.adjust = func(o *node.Options) { o.Ledger.HistoryBlocks = 1 }
	n.start(t)
	run(t, n.connect(t), "CREATE DATABASE", "CREATE DATABASE own")
	c, api := n.mustOpen(t, "weir", "own"), sure(client.New("http://"+n.http+"/db/own"))
	defer api.Close()
	execAll(t, c, "CREATE STREAM s (i int)", "INSERT INTO s VALUES (0)",
		"ERASE FROM s WHERE weir_offset = 0 WITHIN '1 ms'")
	erased := sure(api.Status(t.Context())).Height
	for pruned := 0; pruned < 2; { // the second checkpoint releases the blocks before the first
		if sure(api.Status(t.Context())).OldestHeight > erased {
			pruned++
		}
		execAll(t, c, "CREATE STREAM other (i int)", "INSERT INTO other VALUES (0)",
			"ERASE FROM other WHERE weir_offset = 0 WITHIN '1 ms'", "DROP STREAM other")
	}
	var inBlocks bool
	err := c.QueryRow(t.Context(), "SHOW ERASURES").Scan(nil, nil, nil, nil, nil, nil, nil, nil,
		&inBlocks)
	if err != nil || !inBlocks {
		t.Errorf("in_blocks is %v: %v", inBlocks, err)
	}
}
