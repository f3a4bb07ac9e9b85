package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/stream/sql/parse"
	"weir/testnet/abcisim"
)

func TestLongNamesAreCut(t *testing.T) {
	cut := strings.Repeat("n", parse.MaxNameBytes)
	statements := []string{
		"CREATE TABLE %s (n int)",
		"CREATE FUNCTION f(%[1]s int) RETURNS int LANGUAGE sql AS 'SELECT %[1]sx + 1'",
		"CREATE PROCEDURE p() LANGUAGE plpgsql AS $$ BEGIN INSERT INTO %s VALUES (f(0)); END $$",
		"DO $$ DECLARE %[1]s int := 2; BEGIN CALL p(); INSERT INTO %[1]sx VALUES (%[1]sy); END $$",
		"CALL propose($$CREATE TABLE %s (n int)$$)",
	}
	old, x := abcisim.NewScript(t, "version=4 orgs=(alpha)"), abcisim.NewScript(t, "orgs=(alpha)")
	old.SignAs("alpha")
	x.SignAs("alpha")
	for _, text := range statements {
		text = fmt.Sprintf(text, cut+"_and_more")
		expectText(t, old.Exec(text, true), "42622")
		x.MustExec(text)
	}
	if got := strings.TrimSpace(x.Query("SELECT sum(n) FROM alpha." + cut)); got != "3" {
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
