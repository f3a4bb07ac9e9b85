package nodetest_test

import (
	"crypto/md5"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/internal/longtest"
	"weir/node/nodetest"
	"weir/stream/value"
)

func (c *copier) rejects(state, message, text string) {
	c.t.Helper()
	_, err := c.Exec(c.t.Context(), text)
	refused(c.t, err, state, message, "")
}

func TestValuesOfOneMiBAreStored(t *testing.T) {
	c := large(t)
	c.run("CREATE TABLE doc (id int PRIMARY KEY, b bytea, t text, j jsonb, a int[])",
		"CREATE STREAM s (b bytea)",
		"CREATE MATERIALIZED VIEW both_sides AS SELECT id, s.b FROM doc JOIN s ON s.b = doc.b",
		"CREATE MATERIALIZED VIEW joined AS SELECT string_agg(t, '') AS t FROM doc")
	random := make([]byte, 1<<20) // it cannot be compressed
	_, _ = rand.NewChaCha8([32]byte{}).Read(random)
	for _, text := range []string{
		"INSERT INTO doc (id, b) VALUES (1, $1)", "INSERT INTO s VALUES ($1)",
		"UPDATE doc SET b = $1 WHERE id = 1",
	} {
		if _, err := c.Exec(t.Context(), text, random); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
	c.ask(fmt.Sprintf("%x", md5.Sum(random)), "SELECT md5(b) FROM both_sides")
	line := strings.NewReader("2\t" + strings.Repeat("x", 1<<20))
	if _, err := c.copies("doc (id, t)", line); err != nil {
		t.Fatal(err)
	}
	c.run("UPDATE doc SET t = upper(t) || 'y' WHERE id = 2",
		"INSERT INTO doc (id, j) VALUES (3, jsonb_build_object('k', repeat('v', 1 << 20)))",
		fmt.Sprintf("INSERT INTO doc (id, a) VALUES (4, array_fill(7, ARRAY[%d]))",
			value.MaxStoredArrayLen))
	c.ask("1048577 Xy", "SELECT length(t) || ' ' || right(t, 2) FROM joined")
	c.ask("1048576", "SELECT length(j ->> 'k')::text FROM doc WHERE id = 3")
	c.rejects("54000", "262144 elements", "UPDATE doc SET a = a || 1 WHERE id = 4")
	c.ask("1835008", "SELECT sum(e)::text FROM doc, unnest(a) e")
	c.ask("1 262144", "SELECT count(a) || ' ' || max(cardinality(a)) FROM doc, unnest(a[:1]) e")

	c.run("CREATE TABLE one (t text PRIMARY KEY DEFAULT '', v text)")
	const limit = 1088 << 10
	const overhead = 5 // the NULL bitmap and the lengths of both values
	insert := "INSERT INTO one (v) VALUES (repeat('x', %d))"
	c.rejects("54000", "row exceeds 1114112 bytes", fmt.Sprintf(insert, limit-overhead+1))
	c.run(fmt.Sprintf(insert, limit-overhead))
}

func TestQueryValuesAreBoundedByMemory(t *testing.T) {
	c := large(t)
	c.ask("5000000", "SELECT length(upper(repeat('x', 5000000)))::text")
	c.ask("300000 300000 1988894", "SELECT concat_ws(' ', cardinality(array_agg(g)), "+
		"jsonb_array_length(jsonb_agg(g)), length(string_agg(g::text, ','))) "+
		"FROM generate_series(1, 300000) g")
	for _, text := range []string{
		"SELECT length(repeat('x', 1000000000))",
		"SELECT cardinality(array_fill(0, ARRAY[100000000]))",
		"SELECT length(replace(repeat('x', 30000), 'x', repeat('y', 30000)))",
	} {
		c.rejects("54000", "memory", text)
	}
}

func startWith(t *testing.T, found func(*auth.Genesis)) *copier {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	c, err := pgx.Connect(t.Context(), nodetest.Start(t, found).DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.PgConn().Conn().Close() })
	return &copier{c, t}
}

// valuesList returns an INSERT with a row for each number from first to last.
func valuesList(into, rowFormat string, first, last int) string {
	rows := make([]string, 0, last-first+1)
	for i := first; i <= last; i++ {
		rows = append(rows, fmt.Sprintf(rowFormat, i))
	}
	return "INSERT INTO " + into + " VALUES " + strings.Join(rows, ", ")
}

// A small block_work makes a few thousand rows too many for one transaction.
func TestManyInsertsCommitAtomically(t *testing.T) {
	longtest.Require(t, "inserts 50,000 rows")
	c := startWith(t, func(g *auth.Genesis) { g.Parameters.BlockWork = 200_000 })
	const wide = "(%d, 'a text that makes the series long enough')"
	fill := func(into, format string, first, last int) {
		for i := first; i <= last; i += 500 {
			c.run(valuesList(into, format, i, i+499))
		}
	}
	c.run("BEGIN", "CREATE TABLE t (id int PRIMARY KEY, v text)")
	fill("t", wide, 1, 20_000)
	c.ask("20000", "SELECT count(*)::text FROM t")
	c.run("SAVEPOINT s", "CREATE TABLE gone (id int, v text)", "SAVEPOINT inner_one")
	fill("gone", wide, 1, 10_000)
	c.run("ROLLBACK TO inner_one")
	c.ask("0", "SELECT count(*)::text FROM gone")
	c.run("ROLLBACK TO s", "COMMIT")
	c.ask("200010000", "SELECT sum(id)::text FROM t")

	c.run("CREATE TABLE u (id int PRIMARY KEY, v text)", "BEGIN", "DELETE FROM t WHERE id = 1")
	fill("u", wide, 1, 10_000)
	c.run("INSERT INTO u VALUES (9999, 'again')")
	c.rejects("23505", "u_pkey", "COMMIT")
	c.ask("20000 0", "SELECT (SELECT count(*) FROM t) || ' ' || (SELECT count(*) FROM u)")

	c.run("CREATE TABLE ids (id serial PRIMARY KEY, n int, v text, r uuid DEFAULT gen_random_uuid())",
		"BEGIN")
	fill("ids (n, v)", wide, 1, 10_000)
	c.ask("true", "SELECT (currval('ids_id_seq') = (SELECT id FROM ids WHERE n = 10000))::text")
	c.run("COMMIT")
	c.ask("10000 0", "SELECT count(DISTINCT r) || ' ' || count(*) FILTER (WHERE id < before) "+
		"FROM (SELECT *, lag(id) OVER (ORDER BY n) AS before FROM ids) x")
}

func TestLongValuesListIsOneStatement(t *testing.T) {
	longtest.Require(t, "parses 30,000 rows three times")
	c := large(t)
	c.run("CREATE TABLE t (id int PRIMARY KEY, v text)",
		"CREATE TABLE chain (id int PRIMARY KEY, next int REFERENCES chain, pad text)")
	long := valuesList("t", "(%d, '"+strings.Repeat("é", 40)+"')", 1, 30_000)
	c.rejects("23505", "t_pkey", long+", (1, 'again')")
	_, err := c.PgConn().Exec(t.Context(), long+", ('one', '')").ReadAll()
	if refused(t, err, "22P02", "one", ""); positionOf(err) != len([]rune(long))+4 {
		t.Errorf("the error is at %d", positionOf(err))
	}
	c.ask("0", "SELECT count(*)::text FROM t")
	if tag, err := c.Exec(t.Context(), long); err != nil || tag.RowsAffected() != 30_000 {
		t.Fatal(tag, err)
	}
	c.ask("450015000", "SELECT sum(id)::text FROM t")
	c.run(valuesList("chain", "(%d, 3000, '"+strings.Repeat("p", 100)+"')", 1, 3000))
	c.ask("3000", "SELECT count(*)::text FROM chain")
}

func positionOf(err error) int {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return int(e.Position)
	}
	return 0
}
