package sink_test

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/client/changes"
	"weir/edge/sink"
	"weir/node/nodetest"
)

func TestRedefinedRelationIsNotMixedWithOldRows(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	key, err := client.GenerateKey("k")
	must(err)
	n := nodetest.Start(t, nodetest.Signs(key.Private))
	conn, err := pgconn.Connect(t.Context(), n.DSN("weir"))
	must(err)
	defer conn.Close(t.Context())
	c, err := client.New(n.URL())
	must(err)
	defer c.Close()
	to := &replaceable{}
	for _, step := range [][2]string{
		{ddl + "; INSERT INTO t VALUES (1, 'a')", "1=a"},
		{"ALTER TABLE t DROP v; ALTER TABLE t ADD v text DEFAULT 'b'", "1=b"},
		{"ALTER TABLE t RENAME TO old; " + ddl + "; INSERT INTO t VALUES (2, 'c')", "2=c"},
		{"DROP TABLE t; CREATE VIEW t AS TABLE old", "1=b"},
		{"CREATE OR REPLACE VIEW t AS SELECT id, upper(v) AS v FROM old", "1=B"},
	} {
		must(conn.Exec(t.Context(), step[0]).Close())
		now, err := c.Query(t.Context(), "TABLE t")
		must(err)
		from := changes.Position{Height: now.Height, Snapshot: true} // for the empty target
		feed := changes.Feed{Relation: "t", From: from, UpTo: now.Height}
		must(sink.Run(t.Context(), c, feed, to, sink.Options{}))
		if fmt.Sprint(to.rows) != "map["+step[1]+":1]" {
			t.Errorf("after %s: %v", step[0], to.rows)
		}
	}
}
