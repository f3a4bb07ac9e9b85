package node_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/node"
	"weir/node/nodetest"
)

func TestUserTypesEqualPostgres(t *testing.T) {
	tester := newProvingTester(t, referenceDatabase(t))
	files, _ := filepath.Glob("testdata/types/*.sql")
	if len(files) == 0 {
		t.Fatal("no scripts")
	}
	for _, file := range files {
		script, err := os.ReadFile(file)
		if err == nil {
			err = tester.RunScript(t.Context(), string(script))
		}
		if err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
}

const typedTables = `CREATE TYPE mood AS ENUM ('sad', 'ok');
	CREATE DOMAIN pos AS int NOT NULL DEFAULT 1 CHECK (VALUE > 0);
	CREATE TYPE item AS (n pos, name varchar(3), m mood);
	CREATE TABLE orders (id pos PRIMARY KEY, first item DEFAULT ROW(1, 'a', 'ok'), rest item[]);`

func connectTyped(t *testing.T, found func(*auth.Genesis), script string) *pgx.Conn {
	t.Helper()
	c, err := pgx.Connect(t.Context(), "postgres://weir@"+node.ServeWithoutConsensus(t, found)+"/weir")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.PgConn().Conn().Close() })
	for text := range strings.SplitSeq(script, ";") {
		if _, err := c.Exec(t.Context(), text); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
	return c
}

func stateOfTyped(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	} else if err != nil {
		return err.Error()
	}
	return ""
}

func TestPgxLoadsCompositeTypes(t *testing.T) {
	type item struct {
		N       int32
		Name, M string
	}
	c, ctx := connectTyped(t, newestVersion, typedTables), t.Context()
	for _, name := range []string{"mood", "pos", "item", "_item", "orders"} {
		loaded, err := c.LoadType(ctx, name)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		c.TypeMap().RegisterType(loaded)
	}
	want := item{2, `a"`, "ok"}
	var first item
	var rest []item
	_, err := c.Exec(ctx, "INSERT INTO orders VALUES ($1, $2, $3)", 1, want, []item{want, want})
	if err == nil {
		err = c.QueryRow(ctx, "SELECT first, rest FROM orders WHERE first = $1", want).Scan(&first, &rest)
	}
	if err != nil || first != want || len(rest) != 2 || rest[1] != want {
		t.Fatal(first, rest, err)
	}
	for bad, state := range map[item]string{
		{0, "a", "ok"}: "23514", {1, "abcd", "ok"}: "22001", {1, "a", "bad"}: "22P02",
	} {
		_, err := c.Exec(ctx, "INSERT INTO orders (id, first) VALUES (2, $1)", bad)
		_, copyErr := c.CopyFrom(ctx, pgx.Identifier{"orders"}, []string{"id", "rest"},
			pgx.CopyFromRows([][]any{{2, []item{bad}}}))
		if stateOfTyped(err) != state || stateOfTyped(copyErr) != state {
			t.Errorf("%v: INSERT: %v; COPY: %v; want %s", bad, err, copyErr, state)
		}
	}
}

// PostgreSQL accepts these statements. Weir would have to rewrite rows or stored plans.
func TestTypesInUseRefuseChanges(t *testing.T) {
	c := connectTyped(t, newestVersion, typedTables+`CREATE TABLE log (was orders);
		CREATE DOMAIN level AS int CHECK (VALUE < 9); CREATE STREAM events (l level);
		CREATE FUNCTION odd(n int) RETURNS bool RETURN n % 2 = 1;
		CREATE DOMAIN uneven AS int CHECK (odd(VALUE)); CREATE VIEW v AS SELECT id::uneven FROM orders`)
	for text, state := range map[string]string{
		"ALTER TYPE item ADD ATTRIBUTE more int":                         "0A000",
		"ALTER TYPE mood RENAME VALUE 'ok' TO 'fine'":                    "0A000",
		"ALTER TABLE orders ADD COLUMN more int":                         "0A000",
		"ALTER DOMAIN uneven ADD CHECK (VALUE > 0)":                      "0A000",
		"ALTER DOMAIN level SET NOT NULL":                                "0A000",
		"CREATE OR REPLACE FUNCTION odd(n int) RETURNS bool RETURN true": "0A000",
		"CREATE STREAM items (i item)":                                   "0A000",
		"DROP DOMAIN pos CASCADE":                                        "2BP01",
		"DROP TABLE orders CASCADE":                                      "2BP01",
		"ALTER DOMAIN level DROP CONSTRAINT level_check":                 "",
	} {
		if _, err := c.Exec(t.Context(), text); stateOfTyped(err) != state {
			t.Errorf("%s: %v, want %s", text, err, state)
		}
	}
}

func TestDumpRestoresUserTypes(t *testing.T) {
	start := func() string {
		return "postgres://weir@" + nodetest.Start(t, newestVersion).PG + "/weir"
	}
	first, second := start(), start()
	runPSQL(t, first, typedTables+`CREATE DOMAIN a_few AS item[] CHECK (cardinality(VALUE) < 3);
		CREATE TYPE a_change AS (was orders, items a_few, ns pos[]);
		CREATE TABLE a_log (c a_change, n int CHECK (n::pos < 9));
		CREATE MATERIALIZED VIEW firsts AS SELECT first, count(*) FROM orders GROUP BY 1;
		COMMENT ON TYPE item IS 'one'; COMMENT ON COLUMN item.n IS 'two';
		COMMENT ON CONSTRAINT pos_check ON DOMAIN pos IS 'three';
		INSERT INTO orders (rest) VALUES ('{"(2,\"a b\",sad)"}');
		INSERT INTO a_log SELECT ROW(o, rest, '{1}')::a_change, 1 FROM orders o;`)
	runPSQL(t, second, runProgram(t, "pg_dump", "", "-d", first))
	const look = "TABLE a_log; TABLE firsts;\n\\dT+\n\\dD+\n\\d+ item\n\\d a_log\n\\d orders\n\\dd"
	before, after := runPSQL(t, first, look), runPSQL(t, second, look)
	if before != after || !strings.Contains(after, "CHECK (VALUE > 0)") {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}
