package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/sql/parse"
	"weir/testnet/abcisim"
)

// sendVerbatim signs statements as they are written, which Script.Exec would parse first.
func sendVerbatim(x *abcisim.Script, texts ...string) string {
	var ops []*weirv1.Operation
	for _, text := range texts {
		ops = append(ops, tx.StatementAlong(text, nil))
	}
	return x.Send(ops, nil)
}

func TestSetStatementOverridesARoutineOnce(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec("CREATE TABLE t (n int, v text DEFAULT current_setting('app.v'))")
	expectText(t, sendVerbatim(x, "DO $$ BEGIN SET LOCAL app.v = 'a'; END $$",
		"INSERT INTO t VALUES (1)", "SET STATEMENT app.v = 'b' FOR INSERT INTO t VALUES (2)",
		"INSERT INTO t VALUES (3)"), "ok")
	expectText(t, x.Query("SELECT string_agg(v, '' ORDER BY n) FROM t"), "aba")
}

func TestLongNamesAreCut(t *testing.T) {
	cut := strings.Repeat("n", parse.MaxNameBytes)
	statements := []string{
		"CREATE TABLE %s (n int)",
		"CREATE FUNCTION f(%[1]s int) RETURNS int LANGUAGE sql AS 'SELECT %[1]sx + 1'",
		"CREATE PROCEDURE p() LANGUAGE plpgsql AS $$ BEGIN INSERT INTO %s VALUES (f(0)); END $$",
		"DO $$ DECLARE %[1]s int := 2; BEGIN CALL p(); INSERT INTO %[1]sx VALUES (%[1]sy); END $$",
		"CALL propose($$CREATE TABLE other_%s (n int)$$)",
	}
	old, x := abcisim.NewScript(t, "version=4 orgs=(alpha)"), abcisim.NewScript(t, "orgs=(alpha)")
	old.SignAs("alpha")
	x.SignAs("alpha")
	for _, text := range statements {
		text = fmt.Sprintf(text, cut+"_and_more")
		expectText(t, sendVerbatim(old, text), "42622")
		if got := sendVerbatim(x, text); strings.Contains(got, "ERROR") {
			t.Fatalf("%s: %s", text, got)
		}
	}
	if got := strings.TrimSpace(x.Query("SELECT sum(n) FROM " + cut)); got != "3" {
		t.Errorf("the sum is %s", got)
	}
}

func TestLimitsOfSettingsInRoutines(t *testing.T) {
	x := abcisim.SingleNode(t)
	const block = "DO $$ BEGIN FOR i IN 1..%d LOOP " +
		"PERFORM set_config('app.n' || i, repeat('x', %d), true); END LOOP; END $$"
	const most, longest = parse.MaxCustomSettings, parse.MaxCustomSettingBytes
	expectText(t, x.Exec(fmt.Sprintf(block, most, longest), true), "ok")
	expectText(t, x.Exec(fmt.Sprintf(block, most+1, 1), true), "54000")
	expectText(t, x.Exec(fmt.Sprintf(block, 1, longest+1), true), "54000")
}

func TestCatalogsInRoutinesAreMetered(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.DeclaredWork = 50_000
	const block = "DO $$ BEGIN FOR i IN 1..%d LOOP PERFORM FROM pg_proc LIMIT 1; END LOOP; END $$"
	expectText(t, x.Exec(fmt.Sprintf(block, 1), true), "ok")
	expectText(t, x.Exec(fmt.Sprintf(block, 200), true), "units of work")
}
