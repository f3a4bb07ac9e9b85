package node_test

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
)

func TestReadsOfAPrunedHeightDoNotReportCorruption(t *testing.T) {
	n := makeNetwork(t, func(p *parameters) { p.CheckpointBlocks = 2 })
	n.history = 4
	n.start(t)
	c := n.connect(t)
	execAll(t, c, "CREATE TABLE t (id int PRIMARY KEY, n int)", "CREATE STREAM other (n int)",
		"INSERT INTO t SELECT i, 0 FROM generate_series(1, 5000) i")
	advance := func(blocks int) {
		for range blocks {
			execAll(t, c, "INSERT INTO other VALUES (1)")
		}
	}
	advance(6)
	if err := n.stop(); err != nil { // so that the pages of t are only in the store
		t.Fatal(err)
	}
	n.start(t)
	c = n.connect(t)
	height := queryInt(t, c, "SELECT max(weir_height) FROM other")
	open := map[string]*pgx.Conn{}
	for _, statement := range []string{
		"SELECT sum(n) FROM t", "SELECT n FROM t WHERE id = 2500", "UPDATE t SET n = 1 WHERE id = 4000",
	} {
		open[statement] = n.connect(t)
		execAll(t, open[statement], "BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT * FROM other")
	}
	execAll(t, c, "TRUNCATE t", fmt.Sprint("SELECT * FROM other AS OF HEIGHT ", height))
	advance(90)
	wantState(t, c, "22023", fmt.Sprint("SELECT sum(n) FROM t AS OF HEIGHT ", height))
	for statement, session := range open {
		wantState(t, session, "72000", statement)
	}
}
