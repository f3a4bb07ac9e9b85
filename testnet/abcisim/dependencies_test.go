package abcisim

import (
	"fmt"
	"strings"
	"testing"
)

// execNumbered runs a statement n times in one transaction, with its number in place of #.
func (x *Script) execNumbered(n int, statement string) {
	x.t.Helper()
	var all strings.Builder
	for i := range n {
		all.WriteString(strings.ReplaceAll(statement, "#", fmt.Sprint(i)) + ";")
	}
	if out := x.Exec(all.String(), true); strings.Contains(out, "ERROR") {
		x.t.Fatal(out)
	}
}

func TestLimitOfDependencies(t *testing.T) {
	x := NewScript(t, "orgs=(a, b, c, d, e, f, g, h)")
	x.Block(nil)
	x.KeepOneNode()
	x.SignAs("a")
	x.execNumbered(128, "CREATE TABLE t# (n int)")
	union := "TABLE t0"
	for i := 1; i < 128; i++ {
		union += fmt.Sprint(" UNION ALL TABLE t", i)
	}
	for i := range 16 {
		x.execNumbered(8, fmt.Sprintf("CREATE VIEW v%d_# AS %s", i, union))
	}
	x.expect(x.Exec("CREATE MATERIALIZED VIEW more AS TABLE t0", false),
		"16385 dependencies, more than its limit of 16384")
	x.SignAs("b")
	x.MustExec("CREATE VIEW more AS TABLE a.t0")
	x.SignAs("a")
	x.MustExec("DROP VIEW v0_0; CREATE MATERIALIZED VIEW more AS " + union)
}

func TestSuspendedViewsDoNotSlowARestart(t *testing.T) {
	x := NewScript(t, "orgs=(alpha, beta) checkpoint_blocks=1")
	x.Block(nil)
	x.SkipChecks = true
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE t (n int)")
	x.SignAs("beta")
	x.execNumbered(100, "CREATE TABLE u# (n int)")
	x.execNumbered(100, "CREATE MATERIALIZED VIEW v# AS TABLE alpha.t UNION ALL TABLE u#")
	x.execNumbered(100, "CREATE MATERIALIZED VIEW w# AS TABLE v#_errors")
	live := testing.AllocsPerRun(1, x.Restart)
	x.SignAs("alpha")
	x.MustExec("REVOKE SELECT ON t FROM PUBLIC")
	x.SignAs("beta")
	x.expect(x.Query("TABLE w99"), "suspended")
	if suspended := testing.AllocsPerRun(1, x.Restart); suspended > 1.2*live {
		t.Errorf("%.0f allocations, but %.0f with live views", suspended, live)
	}
}
