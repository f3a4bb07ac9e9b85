package abcisim

import (
	"fmt"
	"strings"
	"testing"
)

// withAbsentMember returns a successor network that lacks gamma. The joint role clearing of alpha,
// beta and gamma reads gamma's table t.
func withAbsentMember(t *testing.T) *Script {
	x := NewScript(t, "orgs=(alpha, beta, gamma)")
	x.Block(nil)
	x.SignAs("gamma")
	x.MustExec(`CREATE TABLE t (n int); GRANT SELECT ON t TO PUBLIC; CALL propose($$
		CREATE ROLE clearing JOINT (alpha, beta, gamma) WITH (approvals = 2);
		CREATE MATERIALIZED VIEW v AS SELECT count(*) AS n FROM gamma.t$$)`)
	x.together("alpha: CALL vote(1, true)\nbeta: CALL vote(1, true)")
	if err := x.foundSuccessor("alpha", "beta"); err != nil {
		t.Fatal(err)
	}
	x.Block(nil)
	return x
}

func TestScriptWaitsForAnAbsentParty(t *testing.T) {
	x := withAbsentMember(t)
	x.execAs("alpha", "CALL propose('ALTER TABLE gamma.t ADD m int', role => 'clearing')",
		"ok 0\nNOTICE 00000: this is proposal 2\nNOTICE 00000: proposal 2 waits for beta, gamma\n")
	x.execAs("beta", "CALL vote(2, true)", "ok 0\nNOTICE 00000: proposal 2 waits for gamma\n")
	x.MustExec(fmt.Sprintf("CALL propose($$CREATE ROLE gamma ADMIN '%x'$$)",
		publicKey(OrgKey("gamma"))))
	x.together("alpha: CALL vote(3, true)")
	x.execAs("gamma", "CALL vote(2, true)",
		"ok 0\nNOTICE 00000: proposal 2 is approved, and has run\n")
}

func TestAbsentMemberKeepsItsPlaceWhenTheThresholdChanges(t *testing.T) {
	x := withAbsentMember(t)
	x.SignAs("alpha")
	x.MustExec("CALL propose('ALTER ROLE clearing JOINT (alpha, beta, gamma) WITH (approvals = 3)')")
	x.together("beta: CALL vote(2, true)")
	const want = "  {alpha,beta,gamma} | 3\n"
	if got := x.Query("SELECT members, approvals FROM weir_joint_roles"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	got := x.Exec("CALL propose('CREATE ROLE other JOINT (beta, gamma)')", false)
	if !strings.Contains(got, "42704") {
		t.Errorf("an absent organisation joins a new role: %s", got)
	}
}

func TestReturnDoesNotReviveAStolenKey(t *testing.T) {
	x := NewScript(t, "orgs=(alpha, beta, gamma)")
	x.Block(nil)
	x.SignAs("gamma")
	x.MustExec(x.ExpandKeys(`CALL add_key('gamma', '<admin thief>', '*', true);
		CALL drop_key('gamma', '<admin thief>', since => 1)`))
	if err := x.foundSuccessor("alpha", "beta"); err != nil {
		t.Fatal(err)
	}
	x.Block(nil)
	x.SignAs("alpha")
	got := x.Exec(x.ExpandKeys("CALL propose($$CREATE ROLE gamma ADMIN '<admin thief>'$$)"), false)
	if !strings.Contains(got, "dropped as stolen") {
		t.Errorf("got %s, want a rejection", got)
	}
}

func TestLastMemberOfAJointRoleCanPlan(t *testing.T) {
	l := newLife(t, 1)
	l.block()
	l.install()
	l.upgrade(4)
	for l.present = []string{"alpha", "delta"}; !l.foundClearing(); {
		l.block()
	}
	l.present = fourOrgs[:3]
	l.decide("DROP ROLE delta")
	l.clearing.members = []string{"alpha"}
	folder, _ := l.edit("clearing", "pay", fmt.Sprintf(payProcedure, 1))
	if p, err := l.plan(folder); err != nil || len(p.Statements) != 1 {
		t.Errorf("got %+v, %v, want one statement", p, err)
	}
}
