package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/protocol"
	"weir/protocol/legacy"
	"weir/testnet/abcisim"
)

func TestEscapesDoNotMakeTablesUnreadable(t *testing.T) {
	for version := legacy.ByteEscapesMisread.FixedIn(); version <= protocol.Newest; version++ {
		x := abcisim.SingleNode(t, fmt.Sprint("version=", version))
		x.MustExec("CREATE TABLE t (s text PRIMARY KEY)")
		for _, text := range []string{
			`INSERT INTO t VALUES (E'\0')`, `INSERT INTO t VALUES (E'\u0000')`,
			`INSERT INTO t VALUES (E'\303')`, `INSERT INTO t VALUES (U&'!0000' UESCAPE '!')`,
			`CREATE TABLE U&"u\0000" (n int PRIMARY KEY)`,
			`CREATE FUNCTION f() RETURNS text LANGUAGE sql AS $$SELECT E'\x00'$$`,
		} {
			if x.Submit(x.SignSQL(text)) == 0 {
				t.Errorf("version %d accepts %s", version, text)
			}
		}
		if x.Submit(x.SignSQL(`INSERT INTO t VALUES (E'\\0\u00e9\101'), ('E''\0''')`)) != 0 {
			t.Errorf("version %d refuses valid escapes", version)
		}
	}
}

// A proposer with an earlier release does not refuse the statement.
func TestInvalidTextInViewDoesNotPreventRestart(t *testing.T) {
	for _, version := range []uint32{1, 2} {
		x := abcisim.Restarting(t, version)
		x.MustExec("CREATE TABLE t (s text PRIMARY KEY)")
		x.SkipChecks = true // they require a valid plan
		x.Block([][]byte{x.SignSQL(`CREATE MATERIALIZED VIEW v AS SELECT s FROM t WHERE s <> E'\é\0'`)})
		x.ExecAndRestart("INSERT INTO t VALUES ('first')", "")
		x.ExecAndRestart("INSERT INTO t VALUES ('second')", "")
		if got := x.Query("SELECT s FROM v"); !strings.Contains(got, "second") {
			t.Error(got)
		}
		x.MustExec("DROP MATERIALIZED VIEW v")
	}
}

func TestInvalidTextInArrayOrJSONDoesNotPreventRestart(t *testing.T) {
	for _, condition := range []string{`s <> ALL (ARRAY[E'\0'])`, `j <> to_jsonb(E'\0'::text)`} {
		x := abcisim.Restarting(t, 2)
		x.MustExec("CREATE TABLE t (s text PRIMARY KEY, j jsonb DEFAULT '1')")
		x.SkipChecks = true // they require a valid plan
		x.ExpectResults("ok",
			x.SignSQL("CREATE MATERIALIZED VIEW v AS SELECT s FROM t WHERE "+condition))
		x.ExecAndRestart("INSERT INTO t VALUES ('first')", "ok")
		x.ExecAndRestart("INSERT INTO t VALUES ('second')", "ok")
		if got := x.Query("SELECT s FROM v"); !strings.Contains(got, "second") {
			t.Error(got)
		}
	}
}
