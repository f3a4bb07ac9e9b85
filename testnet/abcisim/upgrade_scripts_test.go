package abcisim

import (
	"testing"

	"weir/protocol"
)

// Proposals of version 4 keep their dependencies. Those that have lapsed get their state.
func TestOpenScriptsAfterUpgrade(t *testing.T) {
	x := NewScript(t, "version=4 orgs=(alpha, beta)")
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE t (n int); CALL propose($$CALL upgrade(5, 20, '" +
		protocol.UpgradeName("", 5) + "')$$)")
	x.MustExec(`CALL propose('CREATE ROLE j JOINT (alpha, beta); CREATE TABLE u (n int)')`)
	x.SignAs("beta")
	x.MustExec("CALL vote(1, true); CALL vote(2, true)")
	x.SignAs("alpha")
	x.MustExec(`CALL propose('UPDATE u SET n = n + 1', role => 'j');
		CALL propose('INSERT INTO u TABLE alpha.t', role => 'j'); INSERT INTO t VALUES (1)`)
	expect := func(want string) {
		t.Helper()
		if got := x.Query("SELECT state FROM weir_proposals WHERE id > 2 ORDER BY id"); got != want {
			t.Errorf("the states are\n%s", got)
		}
	}
	expect("  open\n  open\n")
	x.supports("alpha")
	x.supports("beta")
	x.Command("blocks n=12", "")
	expect("  open\n  lapsed\n")
	x.SignAs("beta")
	x.MustExec("CALL vote(3, true)")
	expect("  passed\n  lapsed\n")
}
