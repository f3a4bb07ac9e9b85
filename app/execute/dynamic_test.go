package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/protocol"
	"weir/testnet/abcisim"
)

// The callers of an old routine count on it not to write, so it must not gain EXECUTE unnoticed.
func TestExecuteNeedsARoutineOfVersion5(t *testing.T) {
	x := abcisim.NewScript(t, "version=4 orgs=(alpha)")
	x.SignAs("alpha")
	const define = `CREATE OR REPLACE PROCEDURE fill() LANGUAGE plpgsql
		AS $$ BEGIN EXECUTE 'INSERT INTO t VALUES (1)'; END $$`
	const block = "DO $$ BEGIN EXECUTE 'INSERT INTO t VALUES (2)'; END $$"
	x.MustExec("CREATE TABLE t (n int);" + define)
	expectText(t, x.Exec(block, true), "0A000")
	x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(5, %d, '%s')$$)", x.Height()+12,
		protocol.UpgradeName("", 5)))
	x.Command("exec as=alpha gateway", "CALL supports(5)")
	x.Command("blocks n=12", "")
	x.SignAs("alpha")
	expectText(t, x.Exec("CALL fill()", true), "0A000")
	x.MustExec(block + ";" + define + "; CALL fill()")
	if got := strings.TrimSpace(x.Query("SELECT sum(n) FROM t")); got != "3" {
		t.Errorf("the sum is %s", got)
	}
}

func TestTheTextOfExecuteIsMetered(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.DeclaredWork = 20_000
	const block = "DO $$ DECLARE q text := '--' || repeat('x', %d); " +
		"BEGIN FOR i IN 1..100 LOOP EXECUTE q; END LOOP; END $$"
	expectText(t, x.Exec(fmt.Sprintf(block, 10), true), "ok")
	expectText(t, x.Exec(fmt.Sprintf(block, 100_000), true), "units of work")
}
