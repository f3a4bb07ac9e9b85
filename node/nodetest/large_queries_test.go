package nodetest_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/longtest"
	"weir/node/config"
	"weir/node/nodetest"
)

// fails checks the SQLSTATE of a statement, and that its message or hint has all the given texts.
func (c *copier) fails(text, state string, parts ...string) {
	c.t.Helper()
	_, err := c.Exec(c.t.Context(), text)
	e, _ := errors.AsType[*pgconn.PgError](err)
	for _, part := range parts {
		if e == nil || e.Code != state || !strings.Contains(e.Message+e.Hint, part) {
			c.t.Errorf("%s: %v, want %s with %q", text, err, state, part)
		}
	}
}

// ids returns how many rows of a query count up from 1, and the query's error.
func (c *copier) ids(text string) (n int, err error) {
	rows, _ := c.Query(c.t.Context(), text)
	defer rows.Close()
	for rows.Next() {
		if values, _ := rows.Values(); values[0] == int32(n+1) {
			n++
		}
	}
	return n, rows.Err()
}

func TestQueriesLargerThanTheirMemory(t *testing.T) {
	longtest.Require(t, "sorts and joins 200,000 rows")
	n := nodetest.StartWithQueries(t, config.Queries{QueryMiB: 8, QueriesMiB: 16, SpillMiB: 64})
	conn, err := pgx.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	const rows = 200_000
	c := &copier{conn, t}
	c.run("CREATE TABLE t (id int PRIMARY KEY, v text)")
	if _, err := c.copies("t", numbered(1, rows)); err != nil {
		t.Fatal(err)
	}
	const join = "SELECT count(*) FROM t a JOIN t b ON a.v = b.v AND a.id = b.id"

	t.Run("operators spill", func(t *testing.T) {
		c := &copier{conn, t}
		c.ask("200000", join)
		c.ask("200000", "SELECT count(DISTINCT v) FROM t")
		c.ask("5000001", "SELECT count(*) FROM generate_series(0, 5000000)")
		c.ask("7", "SELECT id FROM t WHERE id % 199999 = 7 ORDER BY random()")
		c.run("EXPLAIN ANALYZE " + join)
		if got, err := c.ids("SELECT id, v FROM t ORDER BY length(v), v"); got != rows || err != nil {
			t.Errorf("%d rows in order, %v", got, err)
		}
	})
	t.Run("limits are named and free the files", func(t *testing.T) {
		c := &copier{conn, t}
		c.fails("SELECT a.v, b.v FROM t a, t b", "53400", "64 MiB", "spill_mib")
		c.fails("SELECT random(), v FROM t", "54000", "8 MiB", "query_mib")
		c.fails("SELECT ntile(3) OVER (ORDER BY v), v FROM t", "54000", "8 MiB", "query_mib")
		c.run("SET statement_timeout = 50")
		c.fails("SELECT count(*) FROM t a, t b", "57014", "statement timeout")
		c.run("RESET statement_timeout")
		c.ask("200000", join)
	})
	t.Run("rows in key order arrive before the query ends", func(t *testing.T) {
		c := &copier{conn, t}
		if got, err := c.ids("TABLE t"); got != rows || err != nil {
			t.Errorf("%d rows in order, %v", got, err)
		}
		c.run("CREATE TABLE u (a int, id int, b int, PRIMARY KEY (a, b))",
			"INSERT INTO u SELECT g / 1500, g, -g FROM generate_series(1, 70000) g")
		if got, err := c.ids("SELECT id, a, b FROM u ORDER BY a, id"); got != 70000 || err != nil {
			t.Errorf("%d rows in order, %v", got, err)
		}
		if got, err := c.ids("SELECT id, 1 / (200000 - id) FROM t"); got < rows/2 || err == nil {
			t.Errorf("%d rows before the error %v", got, err)
		}
	})
	t.Run("a large result includes the transaction's writes", func(t *testing.T) {
		c := &copier{conn, t}
		c.run("BEGIN", "INSERT INTO t VALUES (200001, 'new')")
		if got, err := c.ids("TABLE t"); got != rows+1 || err != nil {
			t.Errorf("%d rows in order, %v", got, err)
		}
		c.run("ROLLBACK")
	})
}
