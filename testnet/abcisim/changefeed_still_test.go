package abcisim

import (
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/node/changefeed"
)

// TestStill checks that Source.Still is true exactly if a block left a relation's rows unchanged,
// both at the newest height and far behind it. It is false for a height that does not exist.
func TestStill(t *testing.T) {
	x := newScript(t, &datadriven.TestData{Cmd: "exec"})
	blocks := []struct{ sql, moved string }{
		{"CREATE TABLE t (k int PRIMARY KEY, v int)", ""},
		{"CREATE TABLE other (k int PRIMARY KEY)", ""},
		{"CREATE STREAM s (k int)", ""},
		{"CREATE MATERIALIZED VIEW sums AS SELECT v, count(*) AS n FROM t GROUP BY v", ""},
		{"INSERT INTO t VALUES (1, 1), (2, 2)", "t sums"},
		{"INSERT INTO other VALUES (1)", "other"},
		{"INSERT INTO s VALUES (1)", "s"},
		{"UPDATE t SET k = 3 WHERE k = 1", "t"}, // the view's count does not change
		{"DELETE FROM t", "t sums"},
	}
	for _, b := range blocks {
		if got := x.Exec(b.sql, false); got[:3] != "ok " {
			t.Fatal(b.sql, ": ", got)
		}
	}
	last := x.LastBlock.Height
	source := changefeed.New(x.nodes[0].app, committed{x.nodes[0].app})
	cat := x.nodes[0].app.Snapshot().Catalog
	check := func() {
		t.Helper()
		for i, b := range blocks[4:] {
			height, moved := last-int64(len(blocks)-5-i), ""
			for _, name := range []string{"t", "other", "s", "sums"} {
				if !source.Still(cat.Lookup(name), height) {
					moved += " " + name
				}
			}
			if moved != " "+b.moved {
				t.Errorf("%s has moved%s, want %s", b.sql, moved, b.moved)
			}
		}
	}
	check()
	if source.Still(cat.Lookup("t"), last+1) || source.Still(cat.Lookup("t"), 0) {
		t.Error("a relation is still after a block that is not there")
	}
	for range 70 { // push the versions out of memory
		x.Block(nil)
	}
	check()
}
