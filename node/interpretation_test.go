package node_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"weir/node"
	"weir/node/nodetest"
	"weir/protocol"
)

// Each of these statements was once accepted with another meaning than in PostgreSQL.
func TestMeaningsEqualPostgres(t *testing.T) {
	weir := nodetest.Connect(t, roleDSN("weir", node.ServeWithoutConsensus(t, newestVersion)))
	postgres := nodetest.Connect(t, referenceDatabase(t))
	for _, sql := range invalidInputs(t, "meanings.sql") {
		got, want := nodetest.AnswerOrState(t, weir, sql), nodetest.AnswerOrState(t, postgres, sql)
		if got != want {
			t.Errorf("%s\n\tgives %q, not %q", sql, got, want)
		}
	}
}

func TestUnknownNameInAFunctionIsReported(t *testing.T) {
	conn := nodetest.Connect(t, roleDSN("weir", node.ServeWithoutConsensus(t, newestVersion)))
	_, err := nodetest.Answer(t, conn, "SELECT has_table_privilege('nothing', 'SELECT')")
	expectText(t, fmt.Sprint(err), "relation does not exist, in has_table_privilege")
}

func TestNamesThatShadowBuiltinsMustBeQualified(t *testing.T) {
	conn := nodetest.Connect(t, roleDSN("weir", node.ServeWithoutConsensus(t, newestVersion)))
	runEach(t, conn, `CREATE SCHEMA s; CREATE TABLE s.t (n int); INSERT INTO s.t VALUES (1);
		CREATE TYPE s.date AS ENUM ('x')`,
		"CREATE FUNCTION s.version() RETURNS text RETURN 'own'", "SET search_path = s, pg_catalog")
	for sql, want := range map[string]string{
		"SELECT '2000-01-01'::date": "0A000", "SELECT version()": "0A000",
		"SELECT 'x'::s.date, s.version(), n::text FROM t":   "x|own|1",
		"SELECT '2000-01-01'::pg_catalog.date":              "2000-01-01",
		"SELECT count(*) FROM pg_class WHERE relname = 't'": "1",
	} {
		if got := nodetest.AnswerOrState(t, conn, sql); got != want {
			t.Errorf("%s gives %q, not %q", sql, got, want)
		}
	}
}

func TestLaterOverloadIsRefusedInAStringBody(t *testing.T) {
	conn := nodetest.Connect(t, roleDSN("weir", node.ServeWithoutConsensus(t, newestVersion)))
	const caller = "CREATE OR REPLACE FUNCTION caller() RETURNS text LANGUAGE sql AS 'SELECT kind(1)'"
	runEach(t, conn, "CREATE FUNCTION kind(numeric) RETURNS text RETURN 'numeric'", caller,
		"CREATE FUNCTION bound() RETURNS text RETURN kind(1)",
		"CREATE FUNCTION kind(date) RETURNS text RETURN 'date'")
	nodetest.ExpectAll(t, conn, "SELECT caller()", "numeric",
		"CREATE FUNCTION kind(int) RETURNS text RETURN 'int'", "", "SELECT caller()", "0A000",
		"SELECT bound()", "numeric", caller, "", "SELECT caller()", "int")
}

func TestTemporaryRelationsRefuseReplacedFunctions(t *testing.T) {
	dsn := roleDSN("weir", node.ServeWithoutConsensus(t, newestVersion))
	conn, other := nodetest.Connect(t, dsn), nodetest.Connect(t, dsn)
	runEach(t, conn, "CREATE FUNCTION f() RETURNS int RETURN 1",
		"CREATE FUNCTION g() RETURNS int RETURN f()", "CREATE FUNCTION h() RETURNS int RETURN 3",
		"CREATE TEMP VIEW v AS SELECT g()", "CREATE TEMP VIEW above AS TABLE v",
		"CREATE TEMP VIEW unaffected AS SELECT h()", "CREATE TEMP TABLE t (n int DEFAULT f())",
		"INSERT INTO t DEFAULT VALUES")
	runEach(t, other, "CREATE OR REPLACE FUNCTION f() RETURNS int RETURN 2")
	for _, step := range [][2]string{
		{"TABLE v", "0A000"},
		{"TABLE above", "0A000"},
		{"INSERT INTO t DEFAULT VALUES", "0A000"},
		{"TABLE t", "1"},
		{"TABLE unaffected", "3"},
		{"CREATE OR REPLACE TEMP VIEW v AS SELECT g()", "CREATE VIEW"},
		{"TABLE above", "2"},
		{"INSERT INTO t DEFAULT VALUES", "0A000"},
		{"DROP TABLE t", "DROP TABLE"},
	} {
		if got := nodetest.AnswerOrState(t, conn, step[0]); got != step[1] {
			t.Errorf("%s gives %q, not %q", step[0], got, step[1])
		}
	}
}

func TestRestoredStaleBodyStillFails(t *testing.T) {
	original, restored := serveRoles(t, protocol.Newest), serveRoles(t, protocol.Newest)
	runPSQL(t, roleURL("weir", original), `CREATE TABLE t (a int); CREATE TABLE u (a int);
		CREATE PROCEDURE renamed() BEGIN ATOMIC DELETE FROM t; END;
		CREATE PROCEDURE widened() BEGIN ATOMIC DELETE FROM u WHERE u IS NULL; END;
		CREATE PROCEDURE valid() BEGIN ATOMIC INSERT INTO u (a) VALUES (1); END;
		ALTER TABLE t RENAME TO old; CREATE TABLE t (a int); ALTER TABLE u ADD b int;`)
	file := filepath.Join(t.TempDir(), "dump")
	runProgram(t, "pg_dump", "", "-f", file, "-d", roleURL("weir", original))
	runPSQL(t, roleURL("weir", restored), `\i `+file)
	conn := nodetest.Connect(t, roleURL("weir", restored))
	runEach(t, conn, "CALL valid()")
	for _, call := range []string{"CALL renamed()", "CALL widened()"} {
		if _, err := nodetest.Answer(t, conn, call); err == nil {
			t.Errorf("%s succeeds", call)
		} else {
			expectText(t, err.Error(), "has changed since this body was written")
		}
	}
}
