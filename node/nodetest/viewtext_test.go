package nodetest_test

import (
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/streamtest/postgres"
)

var renamedTables = []string{
	"CREATE SCHEMA other", "CREATE TYPE mood AS ENUM ('sad', 'ok')",
	"CREATE FUNCTION twice(a int) RETURNS int RETURN a * 2",
	"CREATE FUNCTION four(a int) RETURNS int RETURN twice(twice(a))",
	"CREATE TABLE price (id int PRIMARY KEY, net int, tax int, note text)",
	"CREATE TABLE item (id int PRIMARY KEY, name text, m mood)",
	"INSERT INTO price VALUES (1, 100, 19, 'a'), (2, 50, 7, 'b'), (3, 50, 0, NULL)",
	"INSERT INTO item VALUES (1, 'bolt', 'ok'), (2, 'nut', 'sad')",
	"CREATE VIEW base AS SELECT id, net FROM price",
}

var renamedQueries = []string{
	"SELECT sum(net) AS eur FROM price",
	"SELECT * FROM price", "TABLE price", "SELECT * FROM base",
	"SELECT net, price.tax, public.price.id FROM public.price",
	"SELECT p.*, name FROM price p JOIN item i ON i.id = p.id",
	"SELECT * FROM price JOIN item USING (id)", "SELECT * FROM price NATURAL JOIN item",
	"SELECT name, net - tax AS d FROM price, item WHERE price.id = item.id",
	"SELECT net::text, -tax AS tax FROM price ORDER BY tax LIMIT 2",
	"SELECT s.net FROM (SELECT * FROM price) s WHERE tax > 0",
	"WITH price AS (SELECT net + 1 AS net FROM price) SELECT net FROM price",
	"WITH RECURSIVE r AS (SELECT min(net) n FROM price " +
		"UNION SELECT n - 20 FROM r WHERE n > 0) TABLE r",
	"SELECT name, (SELECT max(net) FROM price WHERE id = item.id) AS top FROM item",
	"SELECT to_jsonb(price) AS j FROM price", "SELECT a, b FROM price p (a, b)",
	"SELECT id, note, count(*) AS n FROM price GROUP BY id",
	"SELECT net FROM price UNION SELECT id FROM item",
	"SELECT net AS price, tax AS net FROM price WHERE net > 60",
	"SELECT id, sum(net) OVER (ORDER BY tax) AS s FROM price",
	"SELECT four(net) AS f, twice(id) AS t, 'ok'::mood AS m FROM base",
}

var renames = [][]string{
	{"ALTER TABLE price RENAME net TO net_2025", "ALTER TABLE price ADD net int DEFAULT 7"},
	{"ALTER TABLE price ADD name text DEFAULT 'x'", "ALTER TABLE item RENAME id TO item_id"},
	{
		"ALTER TABLE price RENAME tax TO t", "ALTER TABLE price RENAME net_2025 TO tax",
		`ALTER TABLE price RENAME t TO "Net"`,
	},
	{"ALTER TABLE price RENAME TO cost", "CREATE TABLE price (id int, net int, tax int, note text)"},
	{"ALTER TABLE item SET SCHEMA other", "ALTER TABLE cost RENAME TO item"},
	{
		"ALTER VIEW base RENAME TO root", "ALTER VIEW v0 RENAME eur TO total",
		"ALTER VIEW v1 RENAME net TO n", "ALTER MATERIALIZED VIEW m9 RENAME tax TO t",
	},
}

// renamesOfVersion3 lists renames that need information which definitions record only from protocol
// version 3 on.
var renamesOfVersion3 = []string{
	"ALTER VIEW root RENAME net TO amount", "ALTER FUNCTION twice RENAME TO double_it",
	"CREATE OR REPLACE VIEW root AS SELECT id, tax AS amount, 1 AS extra FROM item",
	"ALTER FUNCTION four SET SCHEMA other", "CREATE FUNCTION twice(a int) RETURNS int RETURN 0",
}

// viewContents returns a query for the rows of a relation with their column names.
func viewContents(relation string) string {
	return fmt.Sprintf("SELECT to_jsonb(x)::text FROM %s x ORDER BY 1", relation)
}

// TestViewTextFollowsRenames checks that after each rename, the SQL text of every view still
// produces the view's rows, as does a restored dump.
func TestViewTextFollowsRenames(t *testing.T) {
	for _, version := range []uint32{2, 3, protocol.Newest} {
		t.Run(strconv.Itoa(int(version)), func(t *testing.T) {
			n := startViewNet(t, version)
			n.write(renamedTables...)
			views := []string{"aliased"}
			n.write("CREATE VIEW aliased (a, b) AS SELECT id, net + 1 FROM price")
			for i, q := range renamedQueries {
				if !protocol.For(version).Has(legacy.WholeRowsMissColumns) { // it would prevent the renames
					q = strings.Replace(q, "AS j FROM price", "AS j FROM (TABLE price) price", 1)
				}
				n.write(fmt.Sprintf("CREATE VIEW v%d AS %s", i, q))
				if views = append(views, fmt.Sprint("v", i)); !strings.Contains(q, "base") {
					n.write(fmt.Sprintf("CREATE MATERIALIZED VIEW m%d AS %s", i, q))
					views = append(views, fmt.Sprint("m", i))
				}
			}
			steps := renames
			if protocol.For(version).Supports(feature.FunctionDependencies) {
				steps = append(steps[:len(steps):len(steps)], renamesOfVersion3)
			}
			for i, step := range steps {
				n.write(step...)
				for _, v := range views {
					text := strings.TrimSuffix(n.run("SELECT pg_get_viewdef('"+v+"'::regclass)"), ";")
					got, err := n.try(viewContents("(" + text + ")"))
					if want := n.run(viewContents(v)); err != nil || got != want {
						t.Errorf("step %d, %s: %s\ngives %s, %v\nwant  %s", i, v, text, got, err, want)
					}
				}
				if i == 0 {
					n.expect("SELECT pg_get_viewdef('v0'::regclass)",
						"SELECT sum(net_2025) AS eur FROM price;")
					n.expect("SELECT pg_get_viewdef('m1'::regclass)",
						"SELECT id, net_2025 AS net, tax, note FROM price;")
				}
			}
			if protocol.For(version).Has(legacy.AddedKeyDeterminesNothing) {
				// older versions do not track dependencies on a key that was added later
				n.write("DROP VIEW v16", "DROP MATERIALIZED VIEW m16")
				views = slices.DeleteFunc(views, func(v string) bool { return v[1:] == "16" })
			}
			if protocol.For(version).Supports(feature.FunctionDependencies) {
				n.expect("SELECT pg_get_functiondef(oid) ~ 'other.four.*double_it[(]double_it' "+
					"FROM pg_proc WHERE proname = 'four'", "t")
			}
			restored := n.restored()
			restored.refuses("BEGIN; INSERT INTO price VALUES (1); REFRESH MATERIALIZED VIEW m0", "25001",
				"when the transaction commits")
			restored.run("ROLLBACK")
			for _, v := range views {
				restored.expect(viewContents(v), n.run(viewContents(v)))
			}
		})
	}
}

// restored returns a network of the newest version, into which a dump has been restored.
func (n *viewNet) restored() *viewNet {
	n.t.Helper()
	for _, tool := range []string{"pg_dump", "psql"} {
		if _, err := exec.LookPath(tool); err != nil {
			n.t.Skip(err)
		}
	}
	dump, err := exec.CommandContext(n.t.Context(), "pg_dump", "-d", n.DSN("weir")).Output()
	if err != nil {
		n.t.Fatalf("%v: %s", err, dump)
	}
	to := startViewNet(n.t, protocol.Newest)
	psql := exec.CommandContext(n.t.Context(), "psql", "-Xq", "-v", "ON_ERROR_STOP=1", to.DSN("weir"))
	psql.Stdin = strings.NewReader(string(dump))
	if out, err := psql.CombinedOutput(); err != nil {
		n.t.Fatalf("%v: %s", err, out)
	}
	return to
}

func TestStreamViewTextFollowsRenames(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE STREAM s (at timestamp, v int, WATERMARK FOR at AS at - INTERVAL '1 second')")
	queries := []string{
		"SELECT window_end, sum(v) AS v FROM TUMBLE(s, at, INTERVAL '1 minute') GROUP BY window_end " +
			"EMIT ON WINDOW CLOSE",
		"SELECT * FROM TABLE(TUMBLE(TABLE s, DESCRIPTOR(at), INTERVAL '1 minute'))",
		"SELECT weir_offset AS o, v FROM s",
		"SELECT * FROM s MATCH_RECOGNIZE (ORDER BY at MEASURES b.v AS top PATTERN (a b) " +
			"DEFINE b AS b.v > a.v)",
	}
	for i, q := range queries {
		n.run(fmt.Sprintf("CREATE MATERIALIZED VIEW m%d AS %s", i, q))
	}
	n.run("INSERT INTO s VALUES ('2020-01-01 00:00', 1), ('2020-01-01 00:01', 2), ('2020-01-02', 0)",
		"ALTER TABLE s RENAME at TO ts", "ALTER TABLE s RENAME v TO w", "ALTER TABLE s RENAME TO r",
		"ALTER STREAM r ADD COLUMN v int DEFAULT 9")
	for i := range queries {
		text := n.run(fmt.Sprintf("SELECT pg_get_viewdef('m%d'::regclass)", i))
		n.run(fmt.Sprintf("CREATE MATERIALIZED VIEW again%d AS %s", i, text))
		n.expect(viewContents(fmt.Sprint("again", i)), n.run(viewContents(fmt.Sprint("m", i))))
	}
}

func TestViewTextFollowsRenamesUnderSystemTime(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (k int PRIMARY KEY, gone int, net int) WITH (history = true)",
		"CREATE STREAM s (k int, at timestamptz)", "INSERT INTO t VALUES (1, 0, 7)",
		"INSERT INTO s VALUES (1, now())")
	queries := []string{
		"SELECT k, net FROM s JOIN t FOR SYSTEM_TIME AS OF s.at USING (k)",
		"SELECT p.net FROM s JOIN t FOR SYSTEM_TIME AS OF at AS p ON p.k = s.k",
		"SELECT p.c FROM s JOIN t p (a, b, c) FOR SYSTEM_TIME AS OF PROCTIME() ON a = k",
		"SELECT net FROM s NATURAL JOIN t FOR SYSTEM_TIME ALL",
		"SELECT p.net FROM t p FOR SYSTEM_TIME AS OF (now() + INTERVAL '0 s') JOIN s USING (k)",
	}
	for i, q := range queries {
		n.run(fmt.Sprintf("CREATE VIEW v%d AS %s", i, q))
	}
	for _, step := range []string{
		"ALTER TABLE t RENAME net TO old; ALTER TABLE t RENAME k TO id",
		"ALTER TABLE t ADD net int DEFAULT 9, ADD at int; ALTER TABLE t RENAME TO u",
		"ALTER TABLE s RENAME at TO ts",
	} {
		n.run(step)
		for i := range queries {
			text := strings.TrimSuffix(n.run(fmt.Sprintf("SELECT pg_get_viewdef('v%d'::regclass)", i)), ";")
			got, err := n.try(viewContents("(" + text + ")"))
			if want := n.run(viewContents(fmt.Sprint("v", i))); got != want || !strings.Contains(got, "7") {
				t.Errorf("%s\n%s\ngives %s, %v\nwant  %s", step, text, got, err, want)
			}
		}
	}
}

// TestDefinitionsFollowReplacedFunction compares each statement with PostgreSQL.
func TestDefinitionsFollowReplacedFunction(t *testing.T) {
	pg, n := &viewSession{t: t, conn: postgres.Start(t)}, startViewNet(t, protocol.Newest)
	replace := func(body string) string {
		return "CREATE OR REPLACE FUNCTION vat(x int) RETURNS int IMMUTABLE RETURN " + body
	}
	const all = "SELECT * FROM sale ORDER BY id"
	for _, text := range []string{
		replace("x * 19"), "CREATE FUNCTION gross(x int) RETURNS int IMMUTABLE RETURN x + vat(x)",
		"CREATE TABLE sale (id int PRIMARY KEY, net int DEFAULT vat(1), same int DEFAULT 19, " +
			"g int GENERATED ALWAYS AS (gross(vat(net))) STORED, CONSTRAINT small CHECK (vat(id) < 100))",
		"INSERT INTO sale (id) VALUES (1)", "INSERT INTO sale (id) VALUES (6)",
		"CREATE VIEW taxes AS SELECT *, vat(net), gross(id) FROM sale",
		"CREATE VIEW above AS SELECT sum(vat) + vat(1) AS s FROM taxes",
		"ALTER TABLE sale RENAME net TO n", "ALTER TABLE sale ADD net int DEFAULT vat(2)",
		"ALTER TABLE sale RENAME CONSTRAINT small TO tiny", "ALTER VIEW taxes RENAME gross TO total",
		"CREATE TABLE copy (LIKE sale INCLUDING ALL)", replace("x * 8"),
		"INSERT INTO copy (id) VALUES (6) RETURNING *", "DROP TABLE copy",
		replace("x * 7"), "TABLE taxes", "TABLE above", "SELECT gross(1)",
		"INSERT INTO sale (id) VALUES (6)", "INSERT INTO sale (id) VALUES (15)", all,
		"ALTER TABLE sale ALTER n SET DEFAULT 7", "ALTER FUNCTION vat RENAME TO tax",
		"BEGIN", "CREATE OR REPLACE FUNCTION tax(x int) RETURNS int IMMUTABLE RETURN 0", "TABLE above",
		"INSERT INTO sale (id) VALUES (20)", all, "ROLLBACK", "TABLE above",
		"CREATE OR REPLACE FUNCTION tax(x int) RETURNS int IMMUTABLE RETURN x", "TABLE above",
		"INSERT INTO sale (id) VALUES (20)", all,
		"DROP FUNCTION gross", "ALTER TABLE sale DROP g CASCADE", "ALTER TABLE sale DROP CONSTRAINT tiny",
		"ALTER TABLE sale ALTER net DROP DEFAULT", "CREATE VIEW last AS SELECT gross(1)",
		"DROP FUNCTION tax", "DROP FUNCTION tax CASCADE", "TABLE last", "SELECT gross(1)", all,
	} {
		want, refused := pg.try(text)
		if got, err := n.try(text); got != want || viewSQLState(err) != viewSQLState(refused) {
			t.Errorf("%s: %q, %v; PostgreSQL has %q, %v", text, got, err, want, refused)
		}
		if n.warnings != nil && !strings.HasPrefix(text, "DROP") {
			t.Errorf("%s: %q", text, n.warnings)
		}
	}
}

func TestOldBodyIsNeverKeptSilently(t *testing.T) {
	const create = "CREATE OR REPLACE FUNCTION vat(x int) RETURNS int RETURN x * "
	n := startViewNet(t, protocol.Newest)
	n.run(create+"19", "CREATE TABLE sale (net int)",
		"CREATE VIEW taxes AS SELECT vat(net) FROM sale",
		"CREATE MATERIALIZED VIEW kept AS TABLE taxes", create+"19")
	n.refuses(create+"7", "0A000", "kept")
	n.run("CREATE OR REPLACE MATERIALIZED VIEW kept AS SELECT vat(net) FROM sale")
	n.refuses(create+"7", "0A000", `materialized view "public.kept"`)
	n.run("DROP MATERIALIZED VIEW kept", "CREATE FUNCTION f(x int) RETURNS int RETURN vat(x)")
	n.run(create + "f(x)")
	n.refuses("SELECT f(1)", "54001", "256 levels")
	n.run(create+"19", "CREATE STREAM s (a int CHECK (f(a) > 0))")
	n.refuses(create+"7", "0A000", `stream "s"`)
}

func TestPlainViewKeepsItsLiterals(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("SET TIME ZONE 'Asia/Tokyo'", "CREATE FUNCTION f(x int) RETURNS int RETURN x",
		"CREATE VIEW v AS SELECT f(1), timestamptz '2020-01-01 09:00' a, '2020-01-01'::timestamptz b",
		"SET TIME ZONE 'UTC'", "CREATE OR REPLACE FUNCTION f(x int) RETURNS int RETURN -x")
	const want = "-1|2020-01-01 00:00:00+00|2019-12-31 15:00:00+00"
	n.expect("TABLE v", want)
	n.expect(n.run("SELECT pg_get_viewdef('v'::regclass)"), want)
}
