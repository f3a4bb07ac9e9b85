package sink_test

import (
	"fmt"
	"testing"

	"weir/client/changes"
	"weir/edge/sink"
)

func TestRedefinedRelationIsNotMixedWithOldRows(t *testing.T) {
	s := newSource(t)
	to := &replaceable{}
	for _, step := range [][2]string{
		{ddl + "; INSERT INTO t VALUES (1, 'a')", "1=a"},
		{"ALTER TABLE t DROP v; ALTER TABLE t ADD v text DEFAULT 'b'", "1=b"},
		{"ALTER TABLE t RENAME TO old; " + ddl + "; INSERT INTO t VALUES (2, 'c')", "2=c"},
		{"DROP TABLE t; CREATE VIEW t AS TABLE old", "1=b"},
		{"CREATE OR REPLACE VIEW t AS SELECT id, upper(v) AS v FROM old", "1=B"},
	} {
		s.must(s.conn.Exec(t.Context(), step[0]).Close())
		now, err := s.client.Query(t.Context(), "TABLE t")
		s.must(err)
		from := changes.Position{Height: now.Height, Snapshot: true} // for the empty target
		feed := changes.Feed{Relation: "t", From: from, UpTo: now.Height}
		s.must(sink.Run(t.Context(), s.client, feed, to, sink.Options{}))
		if fmt.Sprint(to.rows) != "map["+step[1]+":1]" {
			t.Errorf("after %s: %v", step[0], to.rows)
		}
	}
}
