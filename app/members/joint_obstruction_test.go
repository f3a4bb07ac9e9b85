package members_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/execute"
	"weir/testnet/abcisim"
)

// newClearing returns a network in which alpha and beta have created a joint role with a script.
func newClearing(t *testing.T, version int, script string) *abcisim.Script {
	x := abcisim.NewScript(t, fmt.Sprintf("orgs=(alpha, beta, gamma) version=%d", version))
	x.KeepOneNode()
	x.Block(nil)
	x.SignAs("alpha")
	x.MustExec("CALL propose($$CREATE ROLE clearing JOINT (alpha, beta); " + script + "$$)")
	x.SignAs("beta")
	x.MustExec("CALL vote(1, true)")
	return x
}

// TestOnePartyObstructsOnlyVersion4 lets alpha act between its proposal and the deciding vote.
func TestOnePartyObstructsOnlyVersion4(t *testing.T) {
	const setup = `CREATE FUNCTION vat(x numeric) RETURNS numeric IMMUTABLE RETURN x;
		CREATE TABLE alpha.debts (n int PRIMARY KEY); ALTER TABLE alpha.debts OWNER TO alpha;
		CREATE FUNCTION alpha.fee(x numeric) RETURNS numeric RETURN x`
	for _, c := range []struct{ script, meanwhile, afterwards, state string }{
		{
			"ALTER TABLE alpha.debts OWNER TO clearing", "CREATE TABLE hold (n int REFERENCES debts)",
			"; CALL propose('TRUNCATE alpha.debts', role => 'clearing')", "0A000",
		},
		{
			"CREATE TABLE t AS SELECT alpha.fee(1)", "CREATE FUNCTION fee(x int) RETURNS int RETURN 0",
			"", "55000",
		},
		{
			"DROP FUNCTION vat", "CREATE VIEW v AS SELECT clearing.vat(1)", "", "2BP01",
		},
	} {
		for version, fails := range map[int]bool{4: true, 5: false} {
			x := newClearing(t, version, setup)
			x.SignAs("alpha")
			x.MustExec("CALL propose($$" + c.script + "$$, role => 'clearing'); " + c.meanwhile)
			x.SignAs("beta")
			got := x.Exec("CALL vote(2, true)"+c.afterwards, false)
			if strings.Contains(got, "ERROR") != fails || fails && !strings.Contains(got, c.state) {
				t.Errorf("version %d: %s gives %s", version, c.script, got)
			}
		}
	}
}

func TestEvictionsSpareTheInnocent(t *testing.T) {
	for _, harmless := range []int{execute.MaxSpared, execute.MaxSpared + 1} {
		x := newClearing(t, 5, "CREATE TABLE t (kept int, lost int)")
		x.MustExec("CREATE VIEW innocent AS SELECT kept FROM clearing.t")
		x.SignAs("alpha")
		for i := range harmless {
			x.MustExec(fmt.Sprintf("CREATE VIEW v%d AS SELECT kept FROM clearing.t", i))
		}
		x.MustExec("CREATE VIEW culprit AS SELECT lost FROM clearing.t; " +
			"CALL propose('ALTER TABLE t DROP lost', role => 'clearing')")
		x.SignAs("beta")
		got := x.Exec("CALL vote(2, true)", false)
		if strings.Count(got, "is dropped") != 1+harmless-execute.MaxSpared ||
			strings.Contains(got, "innocent") {
			t.Errorf("with %d harmless views: %s", harmless, got)
		}
	}
}
