package light

import (
	"sync/atomic"
	"testing"

	"weir/client/ranges"
	keys "weir/stream/row"
	"weir/stream/value"
)

// testAccessPaths checks that queries which keys and indexes serve fetch a small part of a table.
func testAccessPaths(t *testing.T, w *world) {
	w.run(t, "CREATE TABLE names (id int PRIMARY KEY, name text, n int)",
		"CREATE INDEX names_name ON names (name)",
		"INSERT INTO names SELECT g, 'n' || g, g % 1000 FROM generate_series(1, 6000) g")
	var fetched atomic.Int64
	count := lie{answer: func(_ *world, _ *ranges.Request, a *ranges.Answer) bool {
		fetched.Add(int64(len(a.Append(nil))))
		return false
	}}
	n := w.light(t, w.root, count.proxy(t, w, new(atomic.Int32)))
	n.reach(t, w)
	ask := func(text string) int64 {
		n.cache = newRangeCache(CopiesMax)
		fetched.Store(0)
		if got, want := outcome(n.ask(t, text)), outcome(w.nodeResult(t, text)); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", text, got, want)
		}
		return fetched.Load()
	}
	whole := ask("SELECT sum(n) FROM names")
	for _, text := range []string{
		"SELECT * FROM names WHERE id IN (5, 6, 2999)",
		"SELECT * FROM names WHERE id < 3 OR name LIKE 'n299%'",
		"SELECT * FROM names WHERE id = ANY ('{}')",
		"SELECT * FROM names ORDER BY id DESC LIMIT 2",
		"SELECT * FROM names WHERE n = 500 ORDER BY id DESC LIMIT 1", // takes a second request
		"SELECT min(id), max(id), max(name) FROM names",
		"SELECT count(*) FROM (SELECT * FROM names LIMIT 1) s",
		"SELECT name FROM (VALUES (7), (2000)) v (id) JOIN names USING (id)",
	} {
		if got := ask(text); got > whole/2 {
			t.Errorf("%s: fetched %d bytes, and the table has %d", text, got, whole)
		}
	}

	hide := lie{answer: func(w *world, q *ranges.Request, a *ranges.Answer) bool {
		for i := range q.Trees {
			if q.Trees[i].Backward {
				q.Trees[i].Hi = keys.AppendKeyDatums(nil, []value.Datum{value.NewInt4(5000)})
			}
		}
		*a = *w.prove(q)
		return true
	}}
	deceived := w.light(t, w.root, hide.proxy(t, w, new(atomic.Int32)))
	deceived.reach(t, w)
	if got, err := deceived.ask(t, "SELECT max(id) FROM names"); err == nil {
		t.Errorf("without the last rows: %s, want a refusal", got)
	}
}
