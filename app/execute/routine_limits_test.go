package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/routine"
	"weir/client/verify"
	"weir/stream/catalog"
	bytecode "weir/stream/routine"
	"weir/stream/sql/bind"
	"weir/stream/sql/plpgsql"
	"weir/testnet/abcisim"
)

func numbered(format string, n int) (out []string) {
	for i := range n {
		out = append(out, fmt.Sprintf(format, i))
	}
	return out
}

func TestLimitsOfRoutines(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(`CREATE TABLE t (n int);
		CREATE FUNCTION nothing() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
		CREATE PROCEDURE descend(n int) LANGUAGE plpgsql AS $$ BEGIN
			IF n > 1 THEN CALL descend(n - 1); END IF;
		EXCEPTION WHEN OTHERS THEN NULL; END $$`)
	for _, c := range []struct {
		limit int
		state string
		text  func(n int) string
	}{
		{routine.MaxDepth, "54001", func(n int) string { return fmt.Sprintf("CALL descend(%d)", n) }},
		{plpgsql.MaxNesting, "54001", func(n int) string {
			return "DO $$" + strings.Repeat("BEGIN ", n) + strings.Repeat("END; ", n) + "$$"
		}},
		{bytecode.MaxVariables, "54000", func(n int) string { // besides FOUND and the result
			return "DO $$ DECLARE " + strings.Join(numbered("v%d int;", n-2), "") + " BEGIN END $$"
		}},
		{bytecode.MaxMessageBytes, "54000", func(n int) string { // besides the format and its marker
			return fmt.Sprintf("DO $$ BEGIN RAISE NOTICE '%%', repeat('x', %d); END $$", n-2)
		}},
		{bind.MaxRoutineArgs, "54023", func(n int) string {
			return fmt.Sprintf("CREATE PROCEDURE wide(%s) LANGUAGE plpgsql AS 'BEGIN END'; CALL wide(%s)",
				strings.Join(numbered("p%d int", n), ","), strings.Join(numbered("%d", n), ","))
		}},
		{catalog.MaxTriggers, "54000", func(n int) string {
			return strings.Join(numbered("CREATE OR REPLACE TRIGGER t%d AFTER INSERT ON t "+
				"EXECUTE FUNCTION nothing()", n), ";")
		}},
	} {
		if got := x.Exec(c.text(c.limit), true); !strings.HasPrefix(got, "ok") {
			t.Errorf("at the limit of %d: %s", c.limit, got)
		}
		got := x.Exec(c.text(c.limit+1), true)
		expectText(t, got, c.state)
		expectText(t, got, fmt.Sprint(c.limit))
	}
}

// The script compares each query with its proof, and each view with its recomputation.
func TestViewsAndProofsCallFunctionsThatCompute(t *testing.T) {
	x := abcisim.Restarting(t, 4)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, n bigint);
		CREATE FUNCTION collatz(n bigint, OUT steps int) LANGUAGE plpgsql STRICT AS $$ BEGIN
			IF n < 0 THEN RAISE 'negative' USING ERRCODE = '22023'; END IF;
			steps := 0;
			WHILE n <> 1 LOOP
				n := CASE n % 2 WHEN 0 THEN n / 2 ELSE 3 * n + 1 END;
				steps := steps + 1;
			END LOOP;
		EXCEPTION WHEN numeric_value_out_of_range THEN steps := -1; END $$;
		CREATE FUNCTION reads() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM t';
		CREATE MATERIALIZED VIEW v AS SELECT id, collatz(n) FROM t`)
	x.ExecAndRestart("INSERT INTO t VALUES (1, 27), (2, NULL), (3, 9223372036854775807), (4, -1)",
		"ok")
	x.ExecAndRestart("INSERT INTO t VALUES (5, 6)", "ok")
	expectText(t, x.Query("SELECT array_agg(collatz ORDER BY id) FROM v"), "{111,NULL,-1,8}")
	expectText(t, x.Query("SELECT * FROM v_errors"), "22023")
	if _, err := x.Verdict("SELECT collatz(n) FROM t WHERE id = 1", verify.Demand{}); err != nil {
		t.Error(err)
	}
	expectText(t, x.Query("SELECT collatz(0)"), "1000000 units")
	expectText(t, x.Exec("CREATE MATERIALIZED VIEW w AS SELECT id, reads() FROM t", true), "0A000")
}

func TestNoticesBeyondTheLimitAreDropped(t *testing.T) {
	x := abcisim.SingleNode(t)
	for extra, want := range []string{"NOTICE", "WARNING", "WARNING"} {
		x.MustExec(fmt.Sprintf("DO $$ BEGIN FOR i IN 1..%d LOOP RAISE NOTICE 'n'; END LOOP; END $$",
			routine.MaxNotices+extra))
		got := x.LastBlock.Txs[0].Ops[0].Notices
		if len(got) != routine.MaxNotices+min(extra, 1) || got[len(got)-1].Level != want {
			t.Errorf("%d beyond the limit: %d notices, and the last is %v", extra, len(got), got[len(got)-1])
		}
	}
}

// The definition of a view shows neither what the views below it call, nor what its functions will
// do once they are replaced.
func TestViewsCallNoWritingFunctionForUnneededRows(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.SkipChecks = true
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2), (3);
		CREATE TABLE paid (id int); CREATE TABLE sink (id int);
		CREATE FUNCTION pay(x int) RETURNS int LANGUAGE sql
			AS 'INSERT INTO paid VALUES (x) RETURNING x';
		CREATE FUNCTION later(x int) RETURNS int LANGUAGE sql AS 'SELECT max(id) FROM t';
		CREATE VIEW everyone AS SELECT id, pay(id) FROM t ORDER BY id;
		CREATE VIEW renamed AS SELECT pay AS id FROM everyone;
		CREATE VIEW single AS SELECT pay(id) AS id FROM t WHERE id = 2;
		CREATE VIEW filtered AS SELECT pay AS id FROM everyone WHERE id = 1;
		CREATE VIEW limited AS SELECT id FROM t WHERE later(id) > 0 LIMIT 1`)
	read := func(view string) string { return x.Exec("INSERT INTO sink TABLE "+view, true) }
	for _, view := range []string{"renamed", "single", "limited"} {
		expectText(t, read(view), "ok")
	}
	x.MustExec(`CREATE OR REPLACE FUNCTION later(x int) RETURNS int LANGUAGE sql
		AS 'INSERT INTO paid VALUES (x) RETURNING x'`)
	expectText(t, read("filtered"), "0A000")
	expectText(t, read("limited"), "0A000")
	expectText(t, x.Query("SELECT array_agg(id ORDER BY id) FROM paid"), "{1,2,2,3}")
}
