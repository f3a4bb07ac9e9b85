package light

import (
	"fmt"
	"strings"
	"testing"

	"weir/node/subscribe"
	"weir/stream/value"
)

func TestCachedStreamRowsGetAddedColumn(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE STREAM s (n int)")
	n := w.light(t, w.root, w.url)
	for _, change := range []string{"INSERT INTO s VALUES (1), (2)", "ALTER STREAM s ADD m bigint"} {
		w.run(t, change)
		n.reach(t, w)
		const query = "SELECT * FROM s ORDER BY n"
		if got, err := n.ask(t, query); got != w.honest(t, query) {
			t.Errorf("after %s: %s, %v", change, got, err)
		}
	}
}

func TestChangefeedOrdersByAddedKeyAndEndsAtRetyping(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE t (id int, v int)",
		"ALTER TABLE t ADD PRIMARY KEY (id)", "INSERT INTO t VALUES (1, 1), (2, 2)")
	n := w.light(t, w.root, w.url)
	for _, c := range []struct{ changes, want string }{
		{"UPDATE t SET v = v + 2", "-1:1 1:3 -1:2 1:4 "},
		{"ALTER TABLE t ALTER v TYPE real", "changed its type"},
	} {
		n.reach(t, w)
		q, err := n.sessions.BindQuery(t.Context(), "TABLE t")
		if err != nil {
			t.Fatal(err)
		}
		w.run(t, c.changes)
		f, err := feedSource{n.Light}.Open(t.Context(), subscribe.Request{
			Query: q.Plan, Catalog: q.State.Catalog(), After: q.State.Height(), UpTo: w.height(t),
		})
		got := ""
		for err == nil {
			var p *subscribe.Chunk
			p, err = f.Next(t.Context())
			for i := 0; err == nil && i < p.Rows.Len; i++ {
				got += fmt.Sprintf("%d:%s ", p.Rows.Weight(i), value.Format(p.Rows.Cols[1].Datum(i)))
			}
		}
		if got != c.want && !strings.Contains(err.Error(), c.want) {
			t.Errorf("after %s: %q, %v, want %q", c.changes, got, err, c.want)
		}
	}
}
