package sqltest_test

import (
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/stream/plan"
	"weir/stream/streamtest/postgres"
)

// TestOrderEqualsPostgres runs scripts with one statement on each line. Their rows must be those of
// PostgreSQL, in the same order.
func TestOrderEqualsPostgres(t *testing.T) {
	pg := postgres.Start(t)
	c, _ := writeRoutes(t, protocol.Newest)
	for _, name := range []string{"row_order", "volatile", "enums"} {
		script, err := os.ReadFile("testdata/order/" + name + ".sql")
		if err != nil {
			t.Fatal(err)
		}
		for text := range strings.Lines(string(script)) {
			got, want := nodetest.AnswerOrState(t, c, text), nodetest.AnswerOrState(t, pg, text)
			if got != want && !strings.HasPrefix(text, "CREATE MATERIALIZED") { // its tag has no count
				t.Errorf("%sgives %s, want %s", text, got, want)
			}
		}
	}
}

func TestMaterializedViewsKeepOrder(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	nodetest.ExpectAll(t, c,
		"CREATE TYPE level AS ENUM ('low', 'mid', 'high')", "",
		"CREATE TABLE t (id int PRIMARY KEY, name text, level level, tags text[])", "",
		"CREATE MATERIALIZED VIEW lists AS SELECT array_agg(name) a, array_agg(id) b, max(level) "+
			"FROM (SELECT * FROM t ORDER BY level DESC) s", "",
		"CREATE MATERIALIZED VIEW tags AS SELECT tag, row_number() OVER () FROM t, unnest(tags) tag", "",
		"INSERT INTO t VALUES (1, 'z', 'mid', '{y,b}'), (2, 'a', 'low', '{x}')", "",
		"TABLE lists", "{z,a}|{1,2}|mid",
		"INSERT INTO t VALUES (0, 'm', 'high', '{q,c}')", "",
		"TABLE lists", "{m,z,a}|{0,1,2}|high",
		"UPDATE t SET level = 'low', tags = '{b,y}' WHERE id = 1", "",
		"DELETE FROM t WHERE id = 0", "",
		"TABLE lists", "{z,a}|{1,2}|low",
		"SELECT tag FROM tags ORDER BY row_number", "b;y;x",
		"ALTER TYPE level ADD VALUE 'none' BEFORE 'low'", "2BP01",
		"DROP MATERIALIZED VIEW lists", "",
		"ALTER TYPE level ADD VALUE 'none' BEFORE 'low'", "",
		"ALTER TABLE t ADD CONSTRAINT known CHECK (level > 'none')", "",
		"ALTER TYPE level ADD VALUE 'less' BEFORE 'none'", "2BP01",
	)
}

func TestEnumParametersKeepTheirType(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	nodetest.ExpectAll(t, c, "CREATE TYPE level AS ENUM ('low', 'mid', 'high')", "")
	const text = "SELECT greatest(x, $2) FROM unnest($1::level[]) x WHERE x <> $3 ORDER BY 1"
	run := func(last string) *pgconn.Result {
		args := [][]byte{[]byte("{high,low,mid}"), []byte("mid"), []byte(last)}
		return c.ExecParams(t.Context(), text, args, nil, nil, nil).Read()
	}
	if r := run("mid"); r.Err != nil || nodetest.Shown(r) != "mid;high" {
		t.Errorf("got %s, %v", nodetest.Shown(r), r.Err)
	}
	if e, ok := errors.AsType[*pgconn.PgError](run("none").Err); !ok || e.Code != "22P02" {
		t.Errorf("a parameter that is no label gives %v", e)
	}
}

// TestProofsKeepOrder checks that the verifier derives the same row order, even if a view omits the
// sort key.
func TestProofsKeepOrder(t *testing.T) {
	n := nodetest.Start(t)
	c, err := pgconn.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(t.Context()) })
	web, err := client.New(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(web.Close)
	nodetest.ExpectAll(t, c,
		"CREATE TYPE level AS ENUM ('low', 'mid', 'high')", "",
		"CREATE TABLE t (id serial PRIMARY KEY, name text, l level)", "",
		"CREATE VIEW v AS SELECT name FROM t WHERE l > 'low' ORDER BY l DESC", "",
		"INSERT INTO t (name, l) VALUES ('z', 'mid'), ('m', 'high'), ('a', 'mid'), ('b', 'low')", "",
	)
	for query, want := range map[string]string{
		"SELECT * FROM v": `[["m"],["z"],["a"]]`,
		"SELECT max(l), string_agg(name, '') FROM t": `[["high","zmab"]]`,
	} {
		file, err := web.ProveRanges(t.Context(), query)
		if err != nil {
			t.Fatal(err)
		}
		v, err := verdict.VerifyWithRoot(file, n.Root(t), verify.Options{})
		if err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		if got, err := json.Marshal(v.Answer.Rows); err != nil || string(got) != want {
			t.Errorf("%s proves %s, want %s: %v", query, got, want, err)
		}
	}
}

func TestOrderRefusals(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	nodetest.ExpectAll(t, c,
		"WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL (SELECT n + 1 FROM r WHERE n < 3 "+
			"UNION ALL SELECT 9)) SELECT * FROM r", "0A000",
		"WITH RECURSIVE r (n) AS (SELECT 1 UNION (SELECT n + 1 FROM r WHERE n < 3 "+
			"UNION ALL SELECT 9)) SELECT * FROM r", "1;2;3;9",
		"SELECT (WITH k AS (SELECT random() + g r) SELECT a.r - b.r FROM k a, k b) "+
			"FROM generate_series(1, 2) g", "0A000",
		"WITH RECURSIVE r (x) AS (SELECT 0::float8 UNION ALL SELECT x + random() FROM r WHERE x < 1) "+
			"SELECT * FROM r", "0A000",
		"CREATE VIEW dice AS SELECT random() r", "",
		"CREATE MATERIALIZED VIEW kept AS SELECT * FROM dice", "0A000",
	)
}

// A volatile sort key is computed beside the input columns, if other outputs are volatile too.
func TestVolatileSortKeyCountsTowardsTheColumnLimit(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	query := func(columns int) string {
		return "SELECT random() < 2 FROM (SELECT 1" + strings.Repeat(", 1", columns-1) +
			") s ORDER BY random()"
	}
	nodetest.ExpectAll(t, c, query(plan.MaxColumns-1), "t", query(plan.MaxColumns), "54011")
}
