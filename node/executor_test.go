package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/node"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/stream/engine"
	"weir/stream/value"
)

// startWithSessions runs the node, and returns sessions that read its states directly.
func (n *network) startWithSessions(t *testing.T) *session.Sessions {
	t.Helper()
	states, ended := make(chan session.Node, 1), make(chan struct{})
	go func() {
		defer close(ended)
		err := node.Run(t.Context(), node.Options{
			Home: n.home, Name: "node0", Gateway: n.key, PG: n.pg, SharedProcess: true,
		}.WithChanges(func(_ subscribe.Source, s session.Node) { states <- s }))
		if err != nil {
			t.Error(err)
		}
	}()
	t.Cleanup(func() { <-ended })
	select {
	case s := <-states:
		return &session.Sessions{Node: s}
	case <-ended:
		t.Fatal("the node has ended")
		return nil
	}
}

func explainLines(t *testing.T, c *pgx.Conn, text string) []string {
	t.Helper()
	rows, err := c.Query(t.Context(), "EXPLAIN "+text)
	if err != nil {
		t.Fatal(text, err)
	}
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(text, err)
	}
	return lines
}

// explainedExecutors returns the executor and the fallbacks that EXPLAIN names for a statement,
// and checks that the text and JSON formats agree.
func explainedExecutors(t *testing.T, c *pgx.Conn, text string) []string {
	t.Helper()
	var graphs []session.Graph
	raw := strings.Join(explainLines(t, c, "(FORMAT JSON) "+text), "\n")
	if err := json.Unmarshal([]byte(raw), &graphs); err != nil || graphs[0].Executor == nil {
		t.Fatalf("%s: %v, no executor in %s", text, err, raw)
	}
	g := graphs[0]
	lines, want := explainLines(t, c, text), g.Executor.Lines()
	if !slices.Equal(lines[len(lines)-len(want):], want) {
		t.Errorf("%s: the text %q does not end with %q", text, lines, want)
	}
	return append([]string{g.Executor.Name}, g.Executor.Fallbacks...)
}

// TestExplainNamesTheExecutor compares EXPLAIN with the executor that computes the answer.
func TestExplainNamesTheExecutor(t *testing.T) {
	n := makeNetwork(t, func(*parameters) {})
	sessions := n.startWithSessions(t)
	c := n.reach(t)
	defer c.Close(context.Background())
	run(t, c, "CREATE TABLE", "CREATE TABLE t (id bigint PRIMARY KEY, k bigint, f float8)")
	run(t, c, "CREATE INDEX", "CREATE INDEX ON t (k)")
	run(t, c, "CREATE STREAM", "CREATE STREAM s (id bigint, k bigint)")
	run(t, c, "GRANT", "GRANT SELECT ON t, s TO PUBLIC")
	run(t, c, "INSERT 0 5000", "INSERT INTO t SELECT g, g % 10, g FROM generate_series(1, 5000) g")
	run(t, c, "INSERT 0 5000", "INSERT INTO s SELECT g, g % 10 FROM generate_series(1, 5000) g")
	for _, q := range []struct{ text, explained, ran string }{
		{"SELECT k FROM t WHERE id = 7", "point lookup", "point lookup"},
		{"SELECT k, count(*) FROM t GROUP BY k", "vectorized", "vectorized"},
		{"SELECT max_by(k, id) FROM s", "vectorized", "vectorized"},
		{"SELECT count(*) FROM t WHERE k = 3", "vectorized", "vectorized"},
		{"SELECT id FROM t WHERE k = 3", "point lookup, vectorized", "vectorized"},
		{"SELECT id FROM t WHERE k = 10", "point lookup, vectorized", "point lookup"},
		// also loads the stream into the cache
		{"SELECT sum(id + k) FROM s", "vectorized", "vectorized"},
		{"SELECT k FROM s WHERE id = 7", "point lookup, vectorized", "point lookup"},
		{"SELECT id FROM s WHERE k = 7", "point lookup, vectorized", "vectorized"}, // several rows
	} {
		if got := strings.Join(explainedExecutors(t, c, q.text), ", "); got != q.explained {
			t.Errorf("%s: EXPLAIN names %q, want %q", q.text, got, q.explained)
		}
		query, err := sessions.BindQuery(t.Context(), q.text)
		if err != nil {
			t.Fatal(q.text, err)
		}
		a, _, err := sessions.Answer(t.Context(), query)
		if err != nil {
			t.Fatal(q.text, err)
		}
		if a.Free(); a.Executor.String() != q.ran {
			t.Errorf("%s: ran on %q, want %q", q.text, a.Executor, q.ran)
		}
	}
	const lookup = "SELECT k FROM t WHERE id = 7"
	lines := explainLines(t, c, "ANALYZE "+lookup)
	if !slices.Contains(lines, "Executor: vectorized") {
		t.Errorf("EXPLAIN ANALYZE: %q", lines)
	}
	for _, q := range []struct{ before, text, want string }{
		{"BEGIN", lookup, "point lookup"},
		{"BEGIN", lookup + " FOR UPDATE", "circuit"},
		{"BEGIN", "DELETE FROM t WHERE id = 7", "circuit"},
		{"BEGIN; CREATE TABLE u (n int)", lookup, "vectorized"},
		{"BEGIN; DELETE FROM t WHERE id = 1", lookup, "circuit"},
		{"BEGIN ISOLATION LEVEL SERIALIZABLE", lookup, "circuit"},
	} {
		if _, err := c.Exec(t.Context(), q.before); err != nil {
			t.Fatal(q.before, err)
		}
		if got := explainedExecutors(t, c, q.text); !slices.Equal(got, []string{q.want}) {
			t.Errorf("%s; %s: EXPLAIN names %q, want %q", q.before, q.text, got, q.want)
		}
		run(t, c, "ROLLBACK", "ROLLBACK")
	}
}

// TestPointLookupThroughAnIndex compares each query with one that another executor answers.
func TestPointLookupThroughAnIndex(t *testing.T) {
	n := makeNetwork(t, func(*parameters) {})
	sessions := n.startWithSessions(t)
	c := n.reach(t)
	defer c.Close(context.Background())
	if _, err := c.Exec(t.Context(), `CREATE TABLE t (id int, a int, s text, long text, e int);
		INSERT INTO t SELECT g, nullif(g % 3, 2), chr(97 + g % 4), repeat('x', 1100 * (g % 2)) || g, g
		FROM generate_series(1, 9) g`); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{
		"ALTER TABLE t ADD PRIMARY KEY (id)", "CREATE INDEX ON t (a)", "CREATE INDEX ON t (long)",
		"CREATE INDEX ON t (s DESC, a NULLS FIRST)", "CREATE INDEX ON t ((e + 1))",
		"ALTER TABLE t ADD COLUMN added int DEFAULT 7", "UPDATE t SET id = 10 WHERE id = 9",
		"CREATE MATERIALIZED VIEW bag AS SELECT s FROM t WHERE id < 6", "CREATE INDEX ON bag (s)",
		"GRANT SELECT ON t, bag TO PUBLIC",
	} {
		if _, err := c.Exec(t.Context(), text); err != nil {
			t.Fatal(text, err)
		}
	}
	answer := func(text string) (string, bool) {
		q, err := sessions.BindQuery(t.Context(), text)
		if err != nil {
			t.Fatal(text, err)
		}
		a, _, err := sessions.Answer(t.Context(), q)
		if err != nil {
			t.Fatal(text, err)
		}
		defer a.Free()
		var rows [][]value.Datum
		for i := range a.Len() {
			rows = append(rows, a.Batch(i, i+1).Row(0))
		}
		return fmt.Sprint(rows), a.Executor == engine.PointLookup
	}
	long := strings.Repeat("x", 1100)
	for from, lookup := range map[string]bool{
		"t WHERE id = 5":                 true,
		"t WHERE id = 9":                 true,
		"t WHERE id = 10":                true,
		"t WHERE id = 5 AND e = 6":       true,
		"t WHERE a = 1 AND s = 'a'":      true,
		"t WHERE a = 2":                  true,
		"t WHERE long = '4'":             true,
		"bag WHERE s = 'c'":              true,
		"bag WHERE s = 'b'":              false, // one entry with two copies
		"t WHERE a = 1":                  false,
		"t WHERE s = 'a'":                false,
		"t WHERE e = 4":                  false,
		"t WHERE long = '" + long + "3'": false, // the keys are cut, and so equal
	} {
		got, used := answer("SELECT * FROM " + from)
		want, also := answer("SELECT * FROM " + from + " AND s >= ''")
		if got != want || used != lookup || also {
			t.Errorf("%.40s: point lookup %v:\n got %s\nwant %s", from, used, got, want)
		}
	}
}
