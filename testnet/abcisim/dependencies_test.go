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
	x.MustExec("GRANT SELECT ON t0 TO b")
	x.SignAs("b")
	x.MustExec("CREATE VIEW more AS TABLE a.t0")
	x.SignAs("a")
	x.MustExec("DROP VIEW v0_0; CREATE MATERIALIZED VIEW more AS " + union)
}

func TestViewsOverSharedPlainViewsDoNotPreventARevoke(t *testing.T) {
	x := NewScript(t, "orgs=(alpha, beta)")
	x.Block(nil)
	x.KeepOneNode()
	x.SkipChecks = true
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE t (n int); GRANT SELECT ON t TO PUBLIC")
	x.SignAs("beta")
	x.execNumbered(200, "CREATE TYPE e# AS ENUM ('a')")
	condition, union := "true", "TABLE p0"
	for i := range 200 {
		condition += fmt.Sprintf(" AND NULL::e%d IS NULL", i)
	}
	for i := 1; i < 40; i++ {
		union += fmt.Sprint(" UNION ALL TABLE p", i)
	}
	x.execNumbered(40, "CREATE VIEW p# AS SELECT n FROM alpha.t WHERE "+condition)
	x.MustExec("CREATE VIEW hub AS " + union)
	for i := range 120 {
		x.MustExec(fmt.Sprintf("CREATE MATERIALIZED VIEW m%d AS TABLE hub", i))
	}
	for _, step := range []struct{ change, want string }{
		{"GRANT SELECT ON t TO beta; REVOKE SELECT ON t FROM PUBLIC", "4242"},
		{"REVOKE SELECT ON t FROM beta", "suspended"},
	} {
		x.SignAs("alpha")
		x.MustExec(step.change)
		x.SignAs("beta")
		for _, view := range []string{"m0", "m119"} {
			x.expect(x.Query("SELECT count(*) + 4242 FROM "+view), step.want)
		}
	}
}

func TestSuspendedViewsDoNotSlowARestart(t *testing.T) {
	x := NewScript(t, "orgs=(alpha, beta) checkpoint_blocks=1")
	x.Block(nil)
	x.SkipChecks = true
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE t (n int); GRANT SELECT ON t TO PUBLIC")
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
