package members_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/longtest"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
	"weir/testnet/abcisim"
)

// repeat runs n statements, a hundred in each transaction.
func repeat(x *abcisim.Script, n int, statement func(i int) string) {
	x.T().Helper()
	var ops []*weirv1.Operation
	for i := range n {
		if ops = append(ops, tx.StatementOp(statement(i))); len(ops) < 100 && i < n-1 {
			continue
		}
		if out := x.Send(ops, nil); strings.Contains(out, "ERROR") {
			x.T().Fatal(out)
		}
		ops = nil
	}
}

// pass proposes a statement and votes for it, and expects it to be executed.
func pass(x *abcisim.Script, statement string, voters ...string) {
	x.T().Helper()
	id := x.StoredRows("weir_proposals") + 1
	x.SignAs(voters[0])
	x.MustExec(x.ExpandKeys("CALL propose($$" + statement + "$$)"))
	for _, voter := range voters[1:] {
		x.SignAs(voter)
		x.MustExec(fmt.Sprintf("CALL vote(%d, true)", id))
	}
	got := x.Query("TABLE weir_proposals")
	if strings.Count(got, "passed") != id {
		x.T().Error(got)
	}
}

func TestManyKeysDoNotPreventRemoval(t *testing.T) {
	longtest.Require(t, "adds 20,000 keys")
	x := abcisim.NewScript(t, "orgs=(alpha, beta, gamma) block_work=100000 batch_rows=512")
	x.Block(nil)
	x.SkipChecks = true
	x.SignAs("gamma")
	const roles, keys = 200, 100
	repeat(x, roles, func(i int) string { return fmt.Sprint("CREATE ROLE r", i) })
	repeat(x, roles*keys, func(i int) string {
		return x.ExpandKeys(fmt.Sprintf("CALL add_key('r%d', '<admin k%d>')", i/keys, i%keys))
	})
	pass(x, "DROP ROLE gamma", "alpha", "beta")
}

func TestUsingUpTheSchemasDoesNotPreventAdmission(t *testing.T) {
	x := abcisim.Restarting(t, 3, "members")
	x.Block(nil)
	x.SignAs("alpha")
	repeat(x, catalog.MaxSchemas-2, func(i int) string { return fmt.Sprint("CREATE SCHEMA s", i) })
	pass(x, "CREATE ROLE gamma ADMIN '<gamma>'", "alpha/alpha-admin", "beta/beta-admin")
	x.SignAs("gamma")
	x.ExecAndRestart("CREATE TABLE gamma.t (n int)", "ok")
	x.ExecAndRestart("CREATE SCHEMA more", "54000")

	x = abcisim.NewScript(t, "members version=2")
	x.Block(nil)
	x.SignAs("alpha")
	repeat(x, catalog.MaxSchemas-2, func(i int) string { return fmt.Sprint("CREATE SCHEMA s", i) })
	x.SignAs("alpha/alpha-admin")
	x.MustExec(x.ExpandKeys("CALL propose($$CREATE ROLE gamma ADMIN '<gamma>'$$)"))
	x.SignAs("beta/beta-admin")
	x.MustExec("CALL vote(1, true)")
	if got := x.Query("SELECT state, code FROM weir_proposals"); got != "  failed | 54000\n" {
		t.Errorf("version 2: %s", got)
	}
}

type countingScanner struct {
	*replicated.Overlay
	visits int
}

func (c *countingScanner) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	c.Overlay.Scan(lo, hi, func(key, value []byte) bool {
		c.visits++
		return visit(key, value)
	})
}

func TestDroppedRolesDoNotSlowEveryBlock(t *testing.T) {
	x := abcisim.NewScript(t, "members")
	x.Block(nil)
	x.SignAs("alpha/alpha-admin")
	repeat(x, 300, func(i int) string { return fmt.Sprint("CREATE ROLE b", i) })
	repeat(x, 290, func(i int) string { return fmt.Sprint("DROP ROLE b", i+10) })
	c := &countingScanner{Overlay: x.Snapshot().Reader(units.KindAuth)}
	s := auth.LoadShares(c)
	if s.Roles("alpha") != 12 || s.Org("beta") != "beta" || c.visits > 50 {
		t.Errorf("alpha has %d roles, after reading %d entries", s.Roles("alpha"), c.visits)
	}
}

func TestDottedNameDoesNotCaptureTheClientsOfAnotherSchema(t *testing.T) {
	x := abcisim.NewScript(t)
	x.MustExec(`CREATE SCHEMA a; CREATE TABLE a.b (n int);
		CREATE TABLE "a.b" (n int); CREATE TABLE "a.c" (n int)`)
	for text, want := range map[string]string{`a.b`: "b", `"a.b"`: "a.b", `a.c`: "a.c"} {
		if got := x.Snapshot().Catalog.Find(text); got == nil || got.Name != want {
			t.Errorf("%s: %v", text, got)
		}
	}
}

func TestTableFunctionsDoNotMakeOtherDDLUnaffordable(t *testing.T) {
	x := abcisim.NewScript(t)
	x.Block(nil)
	columns := make([]string, 200)
	for i := range columns {
		columns[i] = fmt.Sprintf("c%060d int", i)
	}
	x.MustExec("CREATE TABLE wide (" + strings.Join(columns, ", ") + `); CREATE TABLE t (n int);
		CREATE MATERIALIZED VIEW v AS TABLE t`)
	repeat(x, 50, func(i int) string {
		return fmt.Sprintf("CREATE FUNCTION f%d() RETURNS SETOF int LANGUAGE sql "+
			"AS 'SELECT 1 FROM wide'", i)
	})
	x.ExecAndRestart("DROP TABLE wide", "2BP01")
	x.DeclaredWork = 3000
	x.MustExec("ALTER MATERIALIZED VIEW v SUSPEND")
}

func TestLargeFunctionsCanStillBeDropped(t *testing.T) {
	longtest.Require(t, "creates the most functions of the greatest size")
	// From version 4 on, one member cannot create them all.
	x := abcisim.NewScript(t, "orgs=(alpha, beta, gamma) version=3")
	x.Block(nil)
	x.KeepOneNode()
	x.SignAs("gamma")
	columns := make([]string, 255)
	for i := range columns {
		columns[i] = fmt.Sprintf("c%062d int", i)
	}
	x.MustExec(fmt.Sprintf("CREATE TABLE a (%s); CREATE TABLE b (%[1]s); CREATE TABLE c (n int)",
		strings.Join(columns, ", ")))
	create := func(i int) string {
		return fmt.Sprintf("CREATE OR REPLACE FUNCTION f%d() RETURNS SETOF int LANGUAGE sql "+
			"AS 'SELECT 1 FROM a, b, c'", i)
	}
	x.MustExec(create(0))
	left := ddl.MaxBindingBytes - x.Snapshot().Catalog.Functions("")[0].Options.BindingBytes()
	first, second := strings.Repeat("x", left/2-1), strings.Repeat("y", left-left/2-1)
	x.MustExec(fmt.Sprintf("ALTER TABLE c ADD %s int, ADD %s int", first, second))
	repeat(x, ddl.MaxFunctions, create)
	x.MustExec("ALTER TABLE c RENAME n TO nn")
	if got := x.Exec(create(0), false); !strings.Contains(got, "32769 bytes") {
		t.Error(got)
	}
	pass(x, "DROP ROLE gamma", "alpha", "beta")
	pass(x, "DROP FUNCTION gamma.f0", "alpha", "beta")
}

func TestStakeOfARemovedMemberGivesNoPower(t *testing.T) {
	x := abcisim.NewScript(t, "orgs=(alpha, beta, gamma, delta) policy=delegated")
	x.Block(nil)
	pass(x, "DROP ROLE gamma", "alpha", "beta", "delta")
	if got := x.Query("TABLE weir_bonds"); strings.Contains(got, "gamma") {
		t.Error(got)
	}
	if got := x.Query("TABLE weir_unbonding"); !strings.Contains(got, "1000") {
		t.Error(got)
	}
}

// Only a change of power ends the state "leaving", so such a validator would never be gone.
func TestRemovedValidatorWithoutPowerIsGone(t *testing.T) {
	for version, want := range map[int]string{2: "leaving", 3: "gone"} {
		x := abcisim.NewScript(t, fmt.Sprint("orgs=(alpha, beta, gamma) version=", version))
		x.Block(nil)
		x.Command("ready as=gamma validator=spare", "")
		pass(x, "DROP ROLE gamma", "alpha", "beta")
		x.Command("epoch n=2", "")
		got := x.Query(x.ExpandKeys("SELECT state FROM weir_validators WHERE validator = '<spare>'"))
		if strings.TrimSpace(got) != want {
			t.Errorf("version %d: the validator is %s, want %s", version, got, want)
		}
	}
}

func TestManyDelegatesDoNotDisplaceASmallOrganisation(t *testing.T) {
	longtest.Require(t, "elects 100 validators")
	x := abcisim.NewScript(t, "orgs=(alpha, beta, gamma, delta) policy=delegated evidence_ms=3600000")
	x.Block(nil)
	x.SkipChecks = true
	x.Command("unbond as=alpha units=500", "")
	x.Command("unbond as=beta units=500", "")
	x.Command("unbond as=delta units=991", "")
	x.Command("epoch n=12", "") // until the units are free

	const seats = 100
	validators := 4
	for _, candidates := range []int{seats, seats + 1} {
		for ; validators < candidates; validators++ {
			org := []string{"alpha", "beta"}[validators%2]
			x.Command(fmt.Sprintf("ready as=%s validator=v%d", org, validators), "")
			x.SignAs(org)
			x.MustExec(x.ExpandKeys(fmt.Sprintf("CALL bond('<v%d>', 10)", validators)))
		}
		x.Command("epoch n=12", "")
		got := x.Query("SELECT count(*), count(DISTINCT org) FROM weir_validators WHERE power > 0")
		if strings.TrimSpace(got) != fmt.Sprint(seats, " | 4") {
			t.Errorf("%d candidates give these validators and organisations: %s", candidates, got)
		}
	}
}
