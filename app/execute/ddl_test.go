package execute_test

import (
	"strings"
	"testing"

	"weir/testnet/abcisim"
)

// network starts a network and executes statements on it.
func network(t *testing.T, statements string, args ...string) *abcisim.Script {
	x := abcisim.NewScript(t, args...)
	x.MustExec(statements)
	return x
}

func expectValue(x *abcisim.Script, query, want string) {
	x.T().Helper()
	if got := strings.TrimSpace(x.Query(query)); got != want {
		x.T().Errorf("%s: got %s, want %s", query, got, want)
	}
}

func TestViewKeepsItsRowsInTheTransactionThatRebuildsIt(t *testing.T) {
	x := network(t, `CREATE TABLE t AS SELECT generate_series(1, 1100) i;
		CREATE MATERIALIZED VIEW v AS TABLE t`, "backfill_rows=100000")
	x.ExpectResults("ok", x.SignSQL(`ALTER MATERIALIZED VIEW v SUSPEND;
		ALTER MATERIALIZED VIEW v RESUME FROM RETAINED; CREATE TABLE c AS SELECT count(*) FROM v`))
	expectValue(x, "TABLE c", "1100")
}

func TestColumnsOfAReplacementAreNotReadEarly(t *testing.T) {
	x := network(t, `CREATE STREAM s (k int); INSERT INTO s VALUES (1);
		CREATE MATERIALIZED VIEW v AS SELECT k FROM s`)
	const replace = "CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT k, 7::bigint z FROM s"
	x.ExpectResults("42703 55000 ok ok", x.SignSQL(replace+";CREATE TABLE c AS SELECT z FROM v"),
		x.SignSQL(replace+";CREATE MATERIALIZED VIEW w AS SELECT z FROM v; CREATE TABLE c AS TABLE w"),
		x.SignSQL("CREATE VIEW p AS SELECT weir_offset o FROM v"), x.SignSQL(replace))
}

func TestDeferredForeignKeySurvivesALargeChangeOfType(t *testing.T) {
	const alter = "COPY c FROM 'load:1' WITH (statement 'ALTER TABLE c ALTER p TYPE bigint'"
	x := network(t, `CREATE TABLE p (id int PRIMARY KEY);
		CREATE TABLE c (p int REFERENCES p INITIALLY DEFERRED);`+alter+", step 9)")
	x.ExpectResults("23503", x.SignSQL("INSERT INTO c VALUES (1);"+alter+")"))
}

func TestRejectedTransactionDoesNotRestartASequence(t *testing.T) {
	x := network(t, "CREATE TABLE t (id serial, v int UNIQUE); INSERT INTO t (v) VALUES (1), (2), (3)")
	x.ExpectResults("23505 ok",
		x.SignSQL("TRUNCATE t RESTART IDENTITY; INSERT INTO t (v) VALUES (1), (1)"),
		x.SignSQL("INSERT INTO t (v) VALUES (4)"))
	expectValue(x, "SELECT id FROM t WHERE v = 4", "4")
}

func TestErasureLeavesNoRetractedRowBehind(t *testing.T) {
	x := network(t, `CREATE STREAM s (k int) WITH (corrections = true); INSERT INTO s VALUES (1);
		INSERT INTO s VALUES (2), (3), (4)`, "backfill_rows=1")
	const erase = "ERASE FROM s WHERE weir_offset BETWEEN 0 AND 0"
	const retract = "DELETE FROM s WHERE k = 1"
	x.ExpectResults("55000 ok ok 55000", x.SignSQL(erase+";"+retract), x.SignSQL(retract),
		x.SignSQL("CREATE MATERIALIZED VIEW v AS SELECT sum(k) FROM s"), x.SignSQL(erase))
	x.RequireViewsLive()
	expectValue(x, "TABLE v", "9")
	x.SkipChecks = true // the oracle cannot retract an erased row
	x.MustExec(erase)
	expectValue(x, "TABLE v", "9")
}

func TestLoadMustGenerateColumnsLikeItsTable(t *testing.T) {
	x := network(t, "CREATE TABLE t (a int PRIMARY KEY, g int GENERATED ALWAYS AS (a * 2) STORED)")
	x.Command("stage load=1",
		"CREATE TABLE x (a int PRIMARY KEY, g int GENERATED ALWAYS AS (a * 3) STORED); VALUES (1, 3)")
	if got := x.Exec("COPY t FROM 'load:1'", false); !strings.Contains(got, "the definition of") {
		t.Error(got)
	}
}

func TestLoadFitsANewTableWithDefaultsAndHistory(t *testing.T) {
	x := network(t, "CREATE SCHEMA s")
	x.Command("stage load=1", "CREATE TABLE x (a int PRIMARY KEY); VALUES (1)")
	x.ExpectResults("ok", x.SignSQL(`CREATE TABLE t (a int PRIMARY KEY DEFAULT 1.5)
		WITH (history = true); COPY t FROM 'load:1'`))
}

func TestSequenceMovesWithItsTable(t *testing.T) {
	x := network(t, `CREATE SCHEMA a; CREATE TABLE a.t (id serial); ALTER TABLE a.t SET SCHEMA public;
		DROP SCHEMA a`)
	x.ExecAndRestart("INSERT INTO t VALUES (nextval('t_id_seq'))", "ok 1")
}

func TestStoredExpressionsStayValid(t *testing.T) {
	x := network(t, `CREATE FUNCTION f() RETURNS text RETURN 'x';
		CREATE TABLE t (a int, g text GENERATED ALWAYS AS (f()) STORED);
		ALTER TABLE t ADD CHECK (weir_rowid > 0)`)
	x.ExpectResults("0A000 42P17", x.SignSQL("CREATE TABLE u (LIKE t INCLUDING ALL)"),
		x.SignSQL("CREATE OR REPLACE FUNCTION f() RETURNS text RETURN current_user"))
}
