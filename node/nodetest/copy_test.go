package nodetest_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/app/dml"
	"weir/app/table"
	"weir/internal/longtest"
	"weir/node/nodetest"
)

// copier copies rows into tables of a network.
type copier struct {
	*pgx.Conn
	t *testing.T
}

func (c *copier) run(texts ...string) {
	c.t.Helper()
	for _, text := range texts {
		if _, err := c.Exec(c.t.Context(), text); err != nil {
			c.t.Fatalf("%s: %v", text, err)
		}
	}
}

func (c *copier) ask(want, text string) {
	c.t.Helper()
	var got string
	if err := c.QueryRow(c.t.Context(), text).Scan(&got); err != nil || got != want {
		c.t.Errorf("%s: %q, %v; want %q", text, got, err, want)
	}
}

func (c *copier) copies(into string, data io.Reader) (int64, error) {
	tag, err := c.PgConn().CopyFrom(c.t.Context(), data, "COPY "+into+" FROM STDIN")
	return tag.RowsAffected(), err
}

func refused(t *testing.T, err error, state, message, where string) {
	t.Helper()
	e, _ := errors.AsType[*pgconn.PgError](err)
	if e == nil || e.Code != state || !strings.Contains(e.Message, message) || e.Where != where {
		t.Errorf("%+v, want %s %s (%s)", err, state, message, where)
	}
}

// numbered returns COPY data with two columns, for the numbers from first to last.
func numbered(first, last int) io.Reader {
	var b strings.Builder
	for i := first; i <= last; i++ {
		fmt.Fprintf(&b, "%d\tthe row number %d\n", i, i)
	}
	return strings.NewReader(b.String())
}

// TestCopyInParts checks that a COPY with more rows than fit in one transaction is atomic.
func TestCopyInParts(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := nodetest.Start(t)
	connect := func() *copier {
		c, err := pgx.Connect(t.Context(), n.DSN("weir"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close(context.Background()) })
		return &copier{c, t}
	}
	c := connect()
	const rows = 6000 // too many to be sent as INSERT statements
	c.run("CREATE TABLE a (id int PRIMARY KEY, v text UNIQUE, at timestamptz DEFAULT now())",
		"CREATE MATERIALIZED VIEW sums AS SELECT count(*) AS n, sum(id) AS ids FROM a")
	got, err := c.copies("a (id, v)", numbered(1, rows))
	if err != nil || got != rows {
		t.Fatal(got, err)
	}
	c.ask("6000 18003000 1", "SELECT concat_ws(' ', count(*), sum(id), count(DISTINCT at)) FROM a")
	c.ask("6000 18003000", "SELECT concat_ws(' ', n, ids) FROM sums")

	_, err = c.copies("a (id, v)", io.MultiReader(numbered(rows+1, 2*rows), numbered(7, 7)))
	refused(t, err, "23505", `"a_pkey"`, "")
	c.run("CREATE TABLE b (id int PRIMARY KEY, v text)")
	_, err = c.copies("b", io.MultiReader(numbered(1, rows), numbered(rows, rows)))
	refused(t, err, "23505", `"b_pkey"`, "COPY b, line 6001")
	_, err = c.copies("b", io.MultiReader(numbered(1, rows), strings.NewReader("x\ty\n")))
	refused(t, err, "22P02", `type integer: "x"`, "COPY b, line 6001")
	c.ask("0", "SELECT count(*) FROM b")

	c.run("BEGIN", "CREATE TABLE c (id int, v text)", "INSERT INTO c VALUES (0, 'first')",
		"TRUNCATE c")
	if got, err := c.copies("c", numbered(1, rows)); err != nil || got != rows {
		t.Fatal(got, err)
	}
	c.ask("6000", "SELECT count(*) FROM c")
	c.run("ALTER TABLE c ADD PRIMARY KEY (id)", "DELETE FROM c WHERE id = 1", "COMMIT")
	c.ask("5999", "SELECT count(*) FROM c")

	c.run("BEGIN", "TRUNCATE a")
	if _, err := c.copies("a (id, v)", numbered(2, rows)); err != nil {
		t.Fatal(err)
	}
	c.run("COMMIT")
	c.ask("5999 18002999", "SELECT concat_ws(' ', n, ids) FROM sums")
	c.ask("5999", "SELECT count(*) FROM a WHERE at IS NOT NULL")

	for _, end := range []string{"ROLLBACK TO s", "ROLLBACK"} {
		c.run("BEGIN", "CREATE TABLE d (id int, v text)", "SAVEPOINT s")
		if _, err := c.copies("d", numbered(1, rows)); err != nil {
			t.Fatal(err)
		}
		c.run(end)
		if end != "ROLLBACK" {
			c.ask("0", "SELECT count(*) FROM d")
		}
		c.run("ROLLBACK")
	}
	c.disconnects(connect)
	c.concurrent(connect())
}

// A COPY into a table with foreign keys may have more rows than one statement can insert.
// References are checked when the rows enter the table: parents from the same transaction count,
// and parents that were deleted in the meantime do not.
func TestLargeCopyWithForeignKeys(t *testing.T) {
	longtest.Require(t, "copies 100,000 rows four times")
	c := large(t)
	const rows = dml.MaxParents + 1
	children := func(parents int) io.Reader {
		var b strings.Builder
		for i := range rows {
			fmt.Fprintf(&b, "%d\t%d\n", i, i%parents+1)
		}
		return strings.NewReader(b.String())
	}
	c.run("CREATE TABLE parent (id int PRIMARY KEY, v text)",
		"CREATE TABLE child (id int PRIMARY KEY, of int REFERENCES parent ON DELETE CASCADE)",
		"INSERT INTO parent SELECT g, '' FROM generate_series(1, 2) g")
	_, err := c.copies("child", children(3))
	refused(t, err, "23503", `"child_of_fkey"`, "")

	c.run("BEGIN", "TRUNCATE parent, child")
	if _, err := c.copies("parent", numbered(1, rows)); err != nil {
		t.Fatal(err)
	}
	c.run("SAVEPOINT s")
	_, err = c.copies("child", children(dml.MaxParents+1))
	refused(t, err, "54000", "more than 100000 different rows", "")
	c.run("ROLLBACK TO s")
	if _, err := c.copies("child", children(dml.MaxParents)); err != nil {
		t.Fatal(err)
	}
	c.run("COMMIT", "DELETE FROM parent WHERE id = 1")
	c.ask(fmt.Sprint(rows-2), "SELECT count(*) FROM child")
	_, err = c.Exec(t.Context(), "INSERT INTO child VALUES (0, 1)")
	refused(t, err, "23503", `"child_of_fkey"`, "")
}

// Tables can be created and filled from queries that read or return more rows than validators would
// compute.
func TestLargeSelects(t *testing.T) {
	longtest.Require(t, "copies 100,000 rows three times")
	c := large(t)
	const rows = table.StatementRows + 1
	c.run("CREATE TABLE source (id int PRIMARY KEY, v text)", "CREATE TYPE side AS ENUM ('a', 'b')",
		"CREATE TABLE totals (n bigint, twice bigint GENERATED ALWAYS AS (2 * n) STORED, "+
			"at int DEFAULT 7)")
	if _, err := c.copies("source", numbered(1, rows)); err != nil {
		t.Fatal(err)
	}
	c.run("BEGIN", "INSERT INTO totals (n) VALUES (1)",
		"CREATE TABLE made AS SELECT id, 'b'::side AS s, id::numeric(9,1) AS n FROM source",
		"ALTER TABLE made RENAME TO kept", "COMMIT")
	c.ask("100001 b 100001.0", "SELECT concat_ws(' ', count(*), min(s), max(n)) FROM kept")
	c.run("SELECT id % 2 AS odd, count(*) AS n INTO counted FROM source GROUP BY 1",
		"CREATE TABLE nothing AS SELECT * FROM source WHERE v = ''")
	c.ask("50001", "SELECT n FROM counted WHERE odd = 1")
	c.ask("0", "SELECT count(*) FROM nothing")
	tag, err := c.Exec(t.Context(), "INSERT INTO totals (n) SELECT count(*) FROM source")
	if err != nil || tag.String() != "INSERT 0 1" {
		t.Fatal(tag, err)
	}
	c.ask("200002 7", "SELECT concat_ws(' ', twice, at) FROM totals WHERE n > 1")

	c.tagged("INSERT 0 100001", "INSERT INTO source SELECT -id, v FROM source")
	c.ask("200002 0", "SELECT concat_ws(' ', count(*), sum(id)) FROM source")
	c.run("BEGIN ISOLATION LEVEL SERIALIZABLE")
	_, err = c.Exec(t.Context(), "CREATE TABLE unseen AS TABLE source")
	refused(t, err, "54000", "too large for one block", "")
}

// large connects to a new network.
func large(t *testing.T) *copier {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	c, err := pgx.Connect(t.Context(), nodetest.Start(t).DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return &copier{c, t}
}

// The sequence values from one node ascend, both inside and outside explicit transactions.
func TestIDsAscend(t *testing.T) {
	c := large(t)
	c.run("CREATE TABLE t (id serial PRIMARY KEY, v int)",
		"BEGIN", "INSERT INTO t (v) VALUES (1)", "COMMIT",
		"INSERT INTO t (v) VALUES (2)", "BEGIN", "INSERT INTO t (v) VALUES (3)", "COMMIT")
	c.ask("1,2,3", "SELECT string_agg(id::text, ',' ORDER BY v) FROM t")
	c.run("INSERT INTO t (v) SELECT 4", "BEGIN", "INSERT INTO t (v) VALUES (5)", "COMMIT")
	c.ask("1,2,3,4,5", "SELECT string_agg(v::text, ',' ORDER BY id) FROM t")
}

// An aborted transaction reports that it is aborted before a statement is analysed.
func TestAbortedTransactionErrorComesFirst(t *testing.T) {
	c := large(t)
	c.run("BEGIN")
	_, _ = c.Exec(t.Context(), "SELECT 1/0")
	_, err := c.Exec(t.Context(), "SELECT * FROM nowhere")
	refused(t, err, "25P02", "current transaction is aborted", "")
}

// disconnects starts COPYs whose clients disconnect midway, more often than the limit on an
// organisation's concurrent loads. None may leave anything behind.
func (c *copier) disconnects(connect func() *copier) {
	c.t.Helper()
	c.run("CREATE TABLE left_alone (id int PRIMARY KEY, v text)")
	for range auth.DefaultParameters().OpenLoads + 1 {
		gone, cut := connect(), errors.New("the client has left")
		in, out := io.Pipe()
		go func() {
			_, _ = io.Copy(out, numbered(1, 6000))
			_ = gone.PgConn().Conn().Close()
			_ = out.CloseWithError(cut)
		}()
		if _, err := gone.copies("left_alone", in); err == nil {
			c.t.Error("a client that has left has copied rows")
		}
	}
	for {
		_, err := c.copies("left_alone", numbered(1, 6000))
		if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Code == "53400" {
			continue // the abandoned loads are still being dropped
		}
		if err != nil {
			c.t.Fatal(err)
		}
		break
	}
	c.ask("6000", "SELECT count(*) FROM left_alone")
}

// concurrent copies into one table from two sessions at once. The rows of the second are validated
// against those of the first.
func (c *copier) concurrent(other *copier) {
	c.t.Helper()
	c.run("CREATE TABLE twice (id int PRIMARY KEY, v text)")
	const rows = 6000
	done := make(chan error, 1)
	go func() {
		_, err := other.copies("twice", numbered(rows+1, 2*rows))
		done <- err
	}()
	_, err := c.copies("twice", numbered(1, rows))
	if also := <-done; err != nil || also != nil {
		c.t.Error(err, also)
	}
	c.ask("12000 72006000", "SELECT concat_ws(' ', count(*), sum(id)) FROM twice")
	go func() {
		_, err := other.copies("twice", numbered(3*rows, 4*rows))
		done <- err
	}()
	_, err = c.copies("twice", numbered(3*rows, 4*rows))
	also := <-done
	if (err == nil) == (also == nil) {
		c.t.Errorf("the same rows come twice: %v, %v", err, also)
	}
	c.ask("18001", "SELECT count(*) FROM twice")
}
