package sqltest_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node/nodetest"
	"weir/protocol"
	"weir/stream/streamtest/postgres"
	"weir/stream/value"
)

// TestValuesEqualPostgres runs scripts with one statement on each line in Weir and in a PostgreSQL
// database with the locale C.UTF-8. In PostgreSQL, materialized views are replaced by plain views
// without indexes.
func TestValuesEqualPostgres(t *testing.T) {
	server := postgres.StartServer(t)
	nodetest.ExpectAll(t, server.Connect(t, "postgres"),
		"CREATE DATABASE utf8 TEMPLATE template0 LOCALE 'C.UTF-8'", "")
	pg := server.Connect(t, "utf8")
	nodetest.ExpectAll(t, pg,
		`CREATE COLLATION "de-u-co-phonebk-x-icu" (provider = icu, locale = 'de-u-co-phonebk')`, "")
	c, _ := writeRoutes(t, protocol.Newest)
	for _, name := range []string{"unicode", "collate", "grouping", "json", "scalars"} {
		script, err := os.ReadFile("testdata/values/" + name + ".sql")
		if err != nil {
			t.Fatal(err)
		}
		for text := range strings.Lines(string(script)) {
			switch {
			case strings.HasPrefix(text, "CREATE INDEX"):
				nodetest.ExpectAll(t, c, text, "")
			case strings.HasPrefix(text, "CREATE MATERIALIZED"):
				nodetest.ExpectAll(t, c, text, "")
				nodetest.ExpectAll(t, pg, strings.Replace(text, "MATERIALIZED", "", 1), "")
			default:
				nodetest.ExpectAll(t, c, text, nodetest.AnswerOrState(t, pg, text))
			}
		}
	}
}

func TestValueRefusals(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	const german = ` COLLATE "de-x-icu"`
	nodetest.ExpectAll(t, c, "CREATE TABLE t (id int PRIMARY KEY, w text, ips inet[], b box)", "",
		"CREATE STREAM s (at timestamp, took interval, WATERMARK FOR at AS at)", "",
		`CREATE TABLE short (v varchar(2) COLLATE "C")`, "",
		"INSERT INTO short VALUES ('äb') RETURNING upper(v)", "äB",
		"INSERT INTO short VALUES ('abc')", "23514",
		`SELECT w FROM t ORDER BY w COLLATE "de_DE"`, "",
		"SELECT 1e40 * 2::float8, 1e40 > 1, 1e-40::float8 + 1", "2e+40|t|1",
		"SELECT 1e4000 + 1", "22003")
	for _, text := range []string{
		"CREATE TABLE u (w text" + german + ")",
		`CREATE TABLE u (w char(2) COLLATE "C")`,
		"ALTER TABLE t ADD x text" + german,
		"ALTER TABLE t ALTER w TYPE text" + german,
		"ALTER TABLE t ADD CHECK (w" + german + " < 'x')",
		"CREATE INDEX ON t (w" + german + ")",
		"CREATE VIEW v AS SELECT w FROM t ORDER BY w" + german,
		"CREATE MATERIALIZED VIEW v AS SELECT max(w" + german + ") FROM t",
		"DELETE FROM t WHERE w" + german + " < 'x'",
		"INSERT INTO t (id, w) SELECT 1, max(w" + german + ") FROM t",
		`SELECT 'a' COLLATE "xx-x-icu"`,
		"SELECT 'a'" + german + " < ANY (ARRAY['b'])",
		"SELECT id FROM t ORDER BY ARRAY[w" + german + "]",
		"SELECT unnest(ARRAY[w" + german + "]) FROM t",
		"SELECT * FROM json_to_record('{}') r (w text" + german + ")",
		"SELECT id FROM t ORDER BY ips",
		"SELECT id FROM t ORDER BY b",
		"SELECT b = b FROM t",
		"SELECT * FROM s MATCH_RECOGNIZE (PARTITION BY took ORDER BY at MEASURES count(*) AS n " +
			"PATTERN (a) DEFINE a AS true)",
	} {
		nodetest.ExpectAll(t, c, text, "0A000")
	}
}

func TestCollationsOfOneStatementAreLimited(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	text, n := "SELECT 1", 0
	for _, lang := range strings.Fields("de en es fr it nl pl pt") {
		for _, region := range strings.Fields("AT BE CH DE ES FR IT LU") {
			if n == value.MaxCollations-1 {
				nodetest.ExpectAll(t, c, text, "", text+`, 'a' COLLATE "sv_SE"`, "54001")
				return
			}
			text, n = text+`, 'a' COLLATE "`+lang+"_"+region+`"`, n+1
		}
	}
	t.Fatal("the limit was not reached")
}

// TestJSONTakesOperatorsOfJSONB checks expressions that worked when the json functions returned
// jsonb, and must keep working.
func TestJSONTakesOperatorsOfJSONB(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	nodetest.ExpectAll(t, c,
		`SELECT json_build_object('b', 1) || json_build_object('a', 2)`, `{"a": 2, "b": 1}`,
		`SELECT json_build_array(1, 2) @> '[2]', to_json(ARRAY[1, 2]) = '[1, 2]'`, "t|t",
		`SELECT json_build_object('a', 1) ? 'a', json_build_object('a', 1) - 'a'`, "t|{}",
		`SELECT coalesce(json_agg(1), '[]'::jsonb), json_typeof('1'::jsonb)`, "[1]|number",
		`SELECT x FROM json_array_elements('[10, 9]') x ORDER BY x`, "9;10",
		"CREATE FUNCTION size(b jsonb) RETURNS int LANGUAGE sql RETURN jsonb_array_length(b)", "",
		"SELECT size(json_build_array(1, 2))", "2",
		"CREATE TABLE t (b jsonb)", "",
		"INSERT INTO t VALUES (json_build_object('b', 1.0, 'a', 2)) RETURNING b", `{"a": 2, "b": 1.0}`)
}

// sendNumbers writes jsonb with trailing zeros as a parameter and by COPY, to a table and a stream.
func sendNumbers(t *testing.T, c *pgconn.PgConn) {
	t.Helper()
	nodetest.ExpectAll(t, c, "CREATE TABLE t (b jsonb, l jsonb[])", "",
		"CREATE STREAM s (b jsonb, l jsonb[])", "")
	for _, name := range []string{"t", "s"} {
		params := [][]byte{[]byte("[1.50]"), []byte("{2.0}")}
		insert := "INSERT INTO " + name + " VALUES ($1, $2)"
		if err := c.ExecParams(t.Context(), insert, params, nil, nil, nil).Read().Err; err != nil {
			t.Fatal(err)
		}
		for _, begin := range []string{"SELECT", "BEGIN"} {
			nodetest.ExpectAll(t, c, begin, "")
			if _, err := c.CopyFrom(t.Context(), strings.NewReader("[1.50]\t{2.0}\n"),
				"COPY "+name+" FROM STDIN"); err != nil {
				t.Fatal(err)
			}
			nodetest.ExpectAll(t, c, "COMMIT", "")
		}
	}
}

const numbersSent = "SELECT b::text, l::text, count(*) " +
	"FROM (TABLE t UNION ALL TABLE s) u GROUP BY 1, 2"

func TestTrailingZerosArriveByEveryRoute(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	sendNumbers(t, c)
	nodetest.ExpectAll(t, c, numbersSent, "[1.50]|{2.0}|6")
}

// TestQueriesOfOldValuesHaveTheNewestRules checks that a query shows the values that protocol
// version 2 has stored, but does not repeat its defects.
func TestQueriesOfOldValuesHaveTheNewestRules(t *testing.T) {
	n, operator := nodetest.StartOld(t, 2)
	operator.Exec("CREATE TABLE u (w text, took interval, j text)",
		"INSERT INTO u VALUES (upper('öl'), '45 days', row_to_json(ROW(1.50)))",
		"CREATE MATERIALIZED VIEW v AS SELECT DISTINCT took FROM u")
	nodetest.ExpectAll(t, nodetest.Connect(t, n.DSN("weir")),
		"TABLE u", `öL|45 days|{"f1": 1.5}`,
		"TABLE v", "1 mon 15 days",
		"SELECT DISTINCT upper(w), took, row_to_json(ROW(1.50)) FROM u", `ÖL|45 days|{"f1":1.50}`,
		`SELECT w < 'p' COLLATE "de-x-icu" FROM u`, "t")
}

// TestViewsFollowTheFormsOfTheirRows randomly changes rows whose values are equal but are written
// differently. After each change, a view must return exactly the same text as its query.
func TestViewsFollowTheFormsOfTheirRows(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	nodetest.ExpectAll(t, c, "CREATE TABLE t (id int PRIMARY KEY, n numeric, i interval, j jsonb)", "")
	queries := []string{
		"SELECT n, i, j FROM t",
		"SELECT DISTINCT n, i, j FROM t",
		"SELECT j, sum(DISTINCT n), avg(DISTINCT i), count(DISTINCT n) FROM t GROUP BY ROLLUP (j)",
		"SELECT n, array_agg(j), jsonb_agg(DISTINCT j), any_value(j), json_agg(j) FROM t GROUP BY n",
		"SELECT id, first_value(j) OVER w, array_agg(j) OVER w FROM t WINDOW w AS (PARTITION BY i)",
		"SELECT n, j FROM t WHERE id < 5 EXCEPT ALL SELECT n, j FROM t WHERE id > 5",
		"SELECT i FROM t WHERE id < 4 INTERSECT SELECT i FROM t WHERE id > 3",
		"SELECT a.j, b.j AS other FROM t a JOIN t b USING (j)",
		"SELECT id, (SELECT max(id || o.j::text || o.n) FROM t WHERE i <= o.i) FROM t o",
		"WITH RECURSIVE r AS (SELECT n FROM t UNION SELECT n + 1 FROM r WHERE n < 3) TABLE r",
	}
	for i, q := range queries {
		nodetest.ExpectAll(t, c, fmt.Sprint("CREATE MATERIALIZED VIEW v", i, " AS ", q), "")
	}
	random := rand.New(rand.NewPCG(1, 2))
	one := func(list ...string) string { return list[random.IntN(len(list))] }
	for range 40 {
		change := fmt.Sprint("DELETE FROM t WHERE id = ", random.IntN(8))
		if random.IntN(4) > 0 {
			change = fmt.Sprintf("INSERT INTO t VALUES (%d, %s, '%s', '%s') ON CONFLICT (id) "+
				"DO UPDATE SET n = excluded.n, i = excluded.i, j = excluded.j", random.IntN(8),
				one("1", "1.0", "1.00", "2.0", "NULL"), one("30 days", "1 mon", "720 hours", "1 day"),
				one("[1]", "[1.0]", "[1.00]", "2.50"))
		}
		nodetest.ExpectAll(t, c, change, "")
		for i, q := range queries {
			const texts = "SELECT 'rows: ' || coalesce(string_agg(x::text, ' ' ORDER BY x::text), '') FROM "
			nodetest.ExpectAll(t, c, fmt.Sprint(texts, "v", i, " x"),
				nodetest.AnswerOrState(t, c, texts+"("+q+") x"))
		}
	}
	for i := range queries {
		nodetest.ExpectAll(t, c, fmt.Sprint("SELECT count(*) FROM v", i, "_errors"), "0")
	}
}
