package nodetest_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/app/table"
	"weir/internal/longtest"
	"weir/node/nodetest"
)

func TestMain(m *testing.M) {
	nodetest.Child()
	os.Exit(m.Run())
}

// smallBlocks makes 20,000 rows too many for one block, and allows only one load at a time,
// so that a load which is left behind fails the next statement.
func smallBlocks(g *auth.Genesis) {
	g.Parameters.BatchRows, g.Parameters.BlockWork, g.Parameters.OpenLoads = 256, 65_536, 1
}

func connectTo(t *testing.T, n *nodetest.Network) *copier {
	t.Helper()
	c, err := pgx.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return &copier{c, t}
}

// tagged runs a statement and checks its command tag. It waits for a load that is being dropped in
// the background.
func (c *copier) tagged(want, text string) {
	c.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; {
		tag, err := c.Exec(c.t.Context(), text)
		if sqlState(err) == "53400" && time.Now().Before(deadline) {
			continue
		}
		if err != nil || tag.String() != want {
			c.t.Fatalf("%s: %q, %v; want %q", text, tag, err, want)
		}
		return
	}
}

func sqlState(err error) string {
	if e, ok := err.(interface{ SQLState() string }); ok { //nolint:errorlint // pgx does not wrap it
		return e.SQLState()
	}
	return ""
}

// TestChangesLargerThanABlock checks that sessions spread statements over blocks, inside and
// outside transactions.
func TestChangesLargerThanABlock(t *testing.T) {
	longtest.Require(t, "rewrites 20,000 rows many times")
	n := nodetest.Start(t, smallBlocks)
	c, other := connectTo(t, n), connectTo(t, n)
	c.run("CREATE TABLE t (id int PRIMARY KEY, v int, w int)", "CREATE INDEX ON t (w)")
	c.tagged("INSERT 0 20000", "INSERT INTO t SELECT i, i % 1000, i FROM generate_series(1, 20000) i")
	c.run("CREATE MATERIALIZED VIEW sums AS SELECT count(*) AS n, sum(v) AS v FROM t")
	c.tagged("UPDATE 19980", "UPDATE t SET v = length('it''s') WHERE v <> 5")
	c.ask("20000 80020", "SELECT concat_ws(' ', n, v) FROM sums")
	c.tagged("DELETE 20", "DELETE FROM t WHERE length(md5(md5(id::text))) - v = 27")
	c.tagged("ALTER TABLE", "ALTER TABLE t ALTER w TYPE bigint")
	c.tagged("SELECT 19980", "CREATE TABLE copied AS SELECT id, w FROM t")
	c.ask("bigint 20000", "SELECT concat_ws(' ', pg_typeof(max(w)), max(w)) FROM copied")

	c.run("BEGIN", "INSERT INTO t VALUES (0, 0, 0)")
	c.tagged("UPDATE 19981", "UPDATE t SET v = v + 1")
	c.ask("99901", "SELECT sum(v) FROM t")
	other.ask("79920", "SELECT sum(v) FROM t")
	other.run("UPDATE t SET v = 100 WHERE id = 1")
	c.run("DELETE FROM t WHERE id = 2", "COMMIT")
	c.ask("19980 99992", "SELECT concat_ws(' ', n, v) FROM sums")

	c.run("BEGIN", "DELETE FROM t", "ROLLBACK")
	c.tagged("UPDATE 19980", "UPDATE t SET v = 1")
	_, err := c.Exec(t.Context(), "UPDATE t SET v = 1 / (id - 19999)")
	refused(t, err, "22012", "division by zero", "")
	for _, first := range []string{
		"BEGIN ISOLATION LEVEL REPEATABLE READ", "BEGIN; ALTER TABLE t ADD x int; SAVEPOINT s",
	} {
		c.run(first)
		_, err = c.Exec(t.Context(), "UPDATE t SET v = 2")
		refused(t, err, "54000", "cannot be spread over several", "")
		c.run("ROLLBACK")
	}

	c.run("SET statement_timeout = 300")
	_, err = c.Exec(t.Context(), endlessInsert)
	refused(t, err, "57014", "statement timeout", "")
	c.run("RESET statement_timeout")
	c.tagged("DELETE 19980", "DELETE FROM t")
	c.ask("0", "SELECT n FROM sums")
}

const endlessInsert = "INSERT INTO t (id) SELECT -i FROM generate_series(1, 2000000000) i"

// TestRestartDropsUnfinishedJob checks that the job of a killed node does not use up open_loads.
func TestRestartDropsUnfinishedJob(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	p := nodetest.Spawn(t, smallBlocks)
	c, other := connectTo(t, p.Network), connectTo(t, p.Network)
	c.run("CREATE TABLE t (id int PRIMARY KEY)")
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_, _ = c.Exec(t.Context(), endlessInsert) // it ends with the node
	}()
	for probe := "COPY t FROM 'load:1' WITH (step 1, statement 'INSERT INTO t SELECT NULL " +
		"FROM generate_series(1, 1)')"; ; { // it fails with 23502 while a load is free
		if _, err := other.Exec(t.Context(), probe); sqlState(err) == "53400" {
			break
		} else if sqlState(err) != "23502" {
			t.Fatal(err)
		}
	}
	p.Kill()
	<-ended
	p.Start(t)
	c = connectTo(t, p.Network)
	c.ask("0", "SELECT count(*) FROM t")
	c.tagged("INSERT 0 20000", "INSERT INTO t SELECT generate_series(1, 20000)")
}

// TestLargeCopyIntoTableWithRows checks that a large COPY keeps the rows that its table has.
func TestLargeCopyIntoTableWithRows(t *testing.T) {
	longtest.Require(t, "copies 100,000 rows")
	c := large(t)
	const rows = table.StatementRows + 1
	c.run("CREATE TABLE t (id int, v text)", "BEGIN", "INSERT INTO t VALUES (0, 'first')")
	if got, err := c.copies("t", numbered(1, rows)); err != nil || got != rows {
		t.Fatal(got, err)
	}
	c.run("COMMIT")
	c.ask(fmt.Sprint(rows+1, " ", rows), "SELECT concat_ws(' ', count(DISTINCT id), max(id)) FROM t")
}

// TestFewRowsThatExceedABlockAreMerged adds fewer rows than one statement may insert, but more than
// the work of a block allows.
func TestFewRowsThatExceedABlockAreMerged(t *testing.T) {
	longtest.Require(t, "merges 40,000 rows in small blocks")
	c := connectTo(t, nodetest.Start(t, smallBlocks))
	c.run("CREATE TABLE t (id int PRIMARY KEY, v text UNIQUE)", "CREATE INDEX ON t (v)",
		"CREATE MATERIALIZED VIEW total AS SELECT count(*) AS n FROM t", "INSERT INTO t VALUES (0)")
	copies := func(first, rows int) {
		t.Helper()
		if got, err := c.copies("t", numbered(first, first+rows-1)); err != nil || got != int64(rows) {
			t.Fatal(got, err)
		}
	}
	copies(1, 4000) // small enough to be tried as INSERT statements
	copies(10_000, 9000)
	c.run("BEGIN", "DELETE FROM t WHERE id = 0")
	copies(20_000, 9000)
	c.run("COMMIT")
	c.tagged("INSERT 0 9000", "INSERT INTO t SELECT -i, i FROM generate_series(1, 9000) i")
	_, err := c.copies("t", io.MultiReader(numbered(-20_000, -10_000), numbered(28_999, 28_999)))
	if sqlState(err) != "23505" {
		t.Errorf("a duplicate key: %v", err)
	}
	c.ask("31000 31000", "SELECT concat_ws(' ', count(v), (TABLE total)) FROM t")
}

// The series first pays for the leaves, and is then refunded because it becomes a load.
func TestSeriesOfScatteredInsertsCommits(t *testing.T) {
	longtest.Require(t, "writes 12 MB in small blocks")
	c := connectTo(t, nodetest.Start(t, smallBlocks))
	c.run("CREATE TABLE t (id int PRIMARY KEY, v text)")
	c.tagged("INSERT 0 12000",
		"INSERT INTO t SELECT 2 * i, repeat('x', 1000) FROM generate_series(1, 12000) i")
	c.run("BEGIN")
	for first := 0; first < 3000; first += 100 {
		var rows []string
		for i := first; i < first+100; i++ {
			rows = append(rows, fmt.Sprintf("(%d, '%0100d')", 8*i+1, i))
		}
		c.run("INSERT INTO t VALUES " + strings.Join(rows, ","))
	}
	c.run("COMMIT")
	c.ask("15000", "SELECT count(*)::text FROM t")
}

// TestForeignKeysOverMoreLeavesThanABlockReads writes rows whose parents are each in a leaf of
// their own. A block can read 1,638 leaves.
func TestForeignKeysOverMoreLeavesThanABlockReads(t *testing.T) {
	longtest.Require(t, "loads 60,000 rows")
	c := connectTo(t, nodetest.Start(t, smallBlocks))
	c.run("CREATE TABLE parent (id int PRIMARY KEY)",
		"CREATE TABLE child (id int PRIMARY KEY, of int REFERENCES parent, x text)")
	c.tagged("INSERT 0 60000", "INSERT INTO parent SELECT generate_series(1, 60000)")
	insert := func(first int) string {
		return fmt.Sprintf("INSERT INTO child SELECT %d + g, 30 * g FROM generate_series(1, 2000) g",
			first)
	}
	c.tagged("INSERT 0 2000", insert(0))
	c.run("BEGIN")
	c.tagged("INSERT 0 2000", insert(2000))
	c.run("COMMIT")
	var rows strings.Builder
	for i := 1; i <= 2000; i++ {
		fmt.Fprintf(&rows, "%d\t%d\t%070d\n", -i, 30*i, i)
	}
	if n, err := c.copies("child", strings.NewReader(rows.String())); n != 2000 || err != nil {
		t.Fatal(n, err)
	}
	c.ask("6000", "SELECT count(*) FROM child")
	_, err := c.Exec(t.Context(),
		"INSERT INTO child SELECT 4000 + g, 30 * g + 1 FROM generate_series(1, 2000) g")
	refused(t, err, "23503", `"child_of_fkey"`, "")
}
