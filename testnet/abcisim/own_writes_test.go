package abcisim

import (
	"fmt"
	"testing"
)

func TestReadsMissOwnWrites(t *testing.T) {
	for version, refused := range map[uint32]string{4: "ok", 5: "0A000"} {
		x := SingleNode(t, fmt.Sprint("version=", version))
		x.MustExec(twoStreams + `CREATE TABLE t (n int); CREATE TABLE log (n bigint);
			CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS n FROM t;
			CREATE PROCEDURE spend() LANGUAGE plpgsql AS $$BEGIN
				PERFORM sum(v) FROM a; INSERT INTO a (ts, v) VALUES (now(), 1); END$$;
			CREATE FUNCTION look() RETURNS trigger LANGUAGE plpgsql
				AS $$BEGIN PERFORM FROM total; RETURN NULL; END$$;
			CREATE TRIGGER look AFTER DELETE ON t FOR EACH ROW EXECUTE FUNCTION look()`)
		x.awaitBackfills()
		x.DeclaredWork = 10_000
		x.ExpectResults("ok ok ok",
			x.signed("CALL spend()"), x.signed("INSERT INTO t VALUES (1)"),
			x.signed("INSERT INTO log TABLE total; INSERT INTO t VALUES (2)"))
		for _, text := range []string{
			"CALL spend(); CALL spend()", "INSERT INTO t VALUES (3); INSERT INTO log TABLE total",
			"DELETE FROM t", insertion("b", streamRow{v: 1}) + "; INSERT INTO log SELECT v FROM b",
		} {
			x.ExpectResults(refused, x.signed(text))
		}
	}
}

func TestRollbackUndoesSetval(t *testing.T) {
	for version, want := range map[uint32]string{4: "  1 1 1\n", 5: "  10 20 1\n"} {
		x := SingleNode(t, fmt.Sprint("version=", version))
		x.MustExec("CREATE SEQUENCE p; CREATE SEQUENCE q; CREATE SEQUENCE r; CREATE TABLE t (v text)")
		x.DeclaredWork = 10_000
		x.ExpectResults("P0001 ok P0001 ok",
			x.signed("DO $$BEGIN PERFORM setval('p', 10, false); RAISE 'no'; END$$"),
			x.signed("DO $$BEGIN PERFORM setval('q', 19); RAISE 'no'; EXCEPTION WHEN others THEN END$$"),
			x.signed("ALTER SEQUENCE r RESTART; DO $$BEGIN PERFORM setval('r', 30); RAISE 'no'; END$$"),
			x.signed("INSERT INTO t VALUES (concat_ws(' ', nextval('p'), nextval('q'), nextval('r')))"))
		if got := x.Query("TABLE t"); got != want {
			t.Errorf("version %d: %q, want %q", version, got, want)
		}
	}
}
