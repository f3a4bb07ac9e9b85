package node_test

import (
	"encoding/base64"
	"os"
	"os/exec"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/node/nodetest"
)

func runProgram(t *testing.T, program, input string, args ...string) string {
	t.Helper()
	if _, err := exec.LookPath(program); err != nil {
		t.Skipf("%s is not installed", program)
	}
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", program, err, out)
	}
	return string(out)
}

func runPSQL(t *testing.T, url, input string) string {
	t.Helper()
	return runProgram(t, "psql", input, "-X", "-v", "ON_ERROR_STOP=1", "-d", url)
}

// The binder adds calls to an expression that SQL cannot name, or that mean something else there.
// Arrays have the modifiers of their elements.
func TestDumpRestoresChecksAndArrayTypes(t *testing.T) {
	start := func() string {
		return "postgres://weir@" + nodetest.Start(t, newestVersion).PG + "/weir"
	}
	first, second := start(), start()
	runPSQL(t, first, `CREATE TYPE mood AS ENUM ('sad', 'ok');
		CREATE TABLE t (c char(3) CHECK (c::text LIKE 'a'), s text CHECK (strpos(s, '@') = 2),
			"Ip" inet CHECK (greatest("Ip", '9.0.0.1') < '10.0.0.10'), e text CHECK (e::mood > 'sad'),
			m mood CHECK (least(m, 'ok') = 'sad'), ms mood[] DEFAULT '{ok}' CHECK (ms > '{sad}'),
			ns numeric(4, 1)[], times timestamp(0)[], bits varbit(3)[],
			padded bool GENERATED ALWAYS AS (c::text LIKE 'a_%') STORED);
		INSERT INTO t VALUES ('a', 'x@y', '10.0.0.9', 'ok', 'sad', '{ok}');
		CREATE POLICY p ON t USING ("Ip" IS NOT NULL);`)
	runPSQL(t, second, runProgram(t, "pg_dump", "", "-d", first))
	const look = `UPDATE t SET ns = '{1.26}', times = '{2024-01-01 10:00:00.6}'; TABLE t; \d t`
	if before, after := runPSQL(t, first, look), runPSQL(t, second, look); before != after {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

func TestDumpOfConstraintsFailsToRestore(t *testing.T) {
	start := func() string {
		return "postgres://weir@" + nodetest.Start(t, newestVersion).PG + "/weir"
	}
	first, second := start(), start()
	runPSQL(t, first, `SET TimeZone = 'Europe/Berlin';
		CREATE FUNCTION small(x int, VARIADIC most int[]) RETURNS bool LANGUAGE plpgsql IMMUTABLE
			STRICT AS 'BEGIN RETURN x <= ALL (most); END';
		CREATE DOMAIN digit AS int CHECK (small(VALUE, 9));
		CREATE DOMAIN recent AS timestamptz CHECK (VALUE::date >= '2026-01-01');
		CREATE TABLE t (flag bool CHECK (flag), s text CHECK (starts_with(s, 'x')), at recent,
			n digit CHECK (small(n, 5, 6)), d bool DEFAULT small(1, 2),
			g bool GENERATED ALWAYS AS (small(n, 2)) STORED);
		CREATE UNIQUE INDEX ON t (small(n, 3));
		INSERT INTO t VALUES (true, 'x', '2026-01-01', 1);
		CREATE STREAM s (n int, at timestamptz);
		INSERT INTO s VALUES (-1, '2025-01-01');
		ALTER STREAM s ADD CHECK (n > 0), ADD CHECK (at::date >= '2026-01-01');`)
	file := t.TempDir() + "/dump.sql" // apart from the warnings
	runProgram(t, "pg_dump", "", "-d", first, "-f", file)
	runPSQL(t, second, `\i `+file)
	const look = `INSERT INTO s VALUES (1, '2025-12-31 23:00+00'); TABLE s; TABLE t;
		SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 's'::regclass;
		\d t`
	if before, after := runPSQL(t, first, look), runPSQL(t, second, look); before != after {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

// TestDumpRestoresFunctions checks that pg_dump keeps every kind of function, also after the
// objects that it names have changed.
func TestDumpRestoresFunctions(t *testing.T) {
	withWasm := func(g *auth.Genesis) { g.Parameters.Wasm = 1 }
	start := func() string {
		return "postgres://weir@" + nodetest.Start(t, newestVersion, withWasm).PG + "/weir"
	}
	first := start()
	runPSQL(t, first, `CREATE TYPE mood AS ENUM ('sad', 'ok');
		CREATE TABLE t (id int PRIMARY KEY, n int);
		INSERT INTO t VALUES (1, 10), (2, NULL), (3, 30);
		CREATE FUNCTION one() RETURNS int RETURN 1;
		CREATE FUNCTION plus(a int, "B" int[] = ARRAY[one(), 2]) RETURNS int RETURN a + "B"[1];
		CREATE AGGREGATE mean(x int, y int DEFAULT 0) RETURNS int STRICT RETURN sum(plus(x)) / count(*);
		CREATE FUNCTION above(k int, m mood DEFAULT 'ok') RETURNS TABLE (id int, m mood) LANGUAGE sql
			AS $$ SELECT id, m FROM t WHERE n > k + above.k $$;
		CREATE FUNCTION rows() RETURNS SETOF t LANGUAGE sql AS 'SELECT id, n FROM t';
		CREATE MATERIALIZED VIEW v AS SELECT mean(id) FROM above(0);
		ALTER TABLE t RENAME TO u; ALTER TABLE u RENAME n TO amount; ALTER TABLE u ADD z int;
		ALTER FUNCTION one RENAME TO unit; ALTER FUNCTION above RENAME TO beyond;`)
	code, err := os.ReadFile("../stream/wasm/testdata/rust.wasm")
	if err != nil {
		t.Fatal(err)
	}
	code = append(code, "\x00\xa0\x8d\x06"+strings.Repeat("\x00", 100_000)...) // a custom section
	runPSQL(t, first, "CREATE AGGREGATE w(int8, int) RETURNS float8 STRICT LANGUAGE wasm AS '"+
		base64.StdEncoding.EncodeToString(code)+"', 'vwap'")
	const look = `TABLE v; SELECT * FROM beyond(6); SELECT w(n, id) FROM rows();
		SELECT mean(n) FROM rows(); \df`
	before := runPSQL(t, first, look)
	for _, want := range []string{
		"TABLE(id integer, m mood)", "x integer, y integer DEFAULT 0", "| agg", "3 | ok",
		" 21\n", " 25\n",
	} {
		if !strings.Contains(before, want) {
			t.Errorf("%q is missing in\n%s", want, before)
		}
	}
	second := start()
	runPSQL(t, second, runProgram(t, "pg_dump", "", "-d", first))
	words := func(out string) string { // the dump qualifies the call in a default
		return strings.NewReplacer("public.", "", " ", "", "-", "").Replace(out)
	}
	if after := runPSQL(t, second, look); words(after) != words(before) {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}
