package abcisim

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/protocol"
)

// TestViewsAfterUpgrade backs the table in docs/operations/upgrade.md. Its scenario has two more
// commands: upgrade moves the network to version 3, and rebuild shows what RESUME and CREATE OR
// REPLACE with the same text do to each view that the input names.
func TestViewsAfterUpgrade(t *testing.T) {
	x := NewScript(t, "version=2 orgs=(alpha) segment_leaves=1")
	const path = "testdata/upgraded_views"
	datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
		x.t = t
		x.SignAs("alpha")
		switch d.Cmd {
		case "exec": // only errors are of interest
			return errorsOf(x.Exec(d.Input, false))
		case "query":
			return x.Query(d.Input)
		case "upgrade":
			return x.upgradeToVersion3()
		case "rebuild":
			var out strings.Builder
			for name := range strings.FieldsSeq(d.Input) {
				out.WriteString(x.rebuild(name))
			}
			return out.String()
		}
		return x.command(d)
	})
}

func (x *Script) upgradeToVersion3() string {
	x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(3, %d, '%s')$$)", x.Height()+12,
		protocol.UpgradeName("", 3)))
	x.supports("alpha")
	return x.Command("blocks n=12", "") + x.Command("version", "")
}

// Later versions plan allowed_lateness differently, but must keep running the plans of version 2.
func TestAllowedLatenessAfterUpgrade(t *testing.T) {
	x := NewScript(t, "version=2 orgs=(alpha)")
	x.SignAs("alpha")
	x.MustExec("CREATE STREAM s (at timestamp, n int, WATERMARK FOR at AS at)")
	x.MustExec("CREATE MATERIALIZED VIEW v WITH (allowed_lateness = '10 minutes') AS SELECT " +
		"sum(n) AS n FROM TUMBLE(s, at, interval '1 hour') GROUP BY window_end EMIT ON WINDOW CLOSE")
	insert := func(at string, n int) {
		x.MustExec(fmt.Sprintf("INSERT INTO s VALUES ('2020-01-01 %s', %d)", at, n))
	}
	insert("08:30", 1)
	insert("09:05", 20)
	if out := x.upgradeToVersion3(); x.nodes[0].app.Snapshot().Rules().Version() != 3 {
		t.Fatal(out)
	}
	x.SignAs("alpha")
	insert("08:58", 300)  // within the allowed lateness
	insert("08:40", 4000) // beyond it
	insert("09:30", 50000)
	if got := x.Query("SELECT array_agg(n) FROM v"); !strings.Contains(got, "{301}") {
		t.Error(got)
	}
	x.upgradeToVersion4()
	insert("09:25", 600000)
	insert("10:30", 1)
	if got := x.Query("SELECT max(n) FROM v"); !strings.Contains(got, "650020") {
		t.Error(got)
	}
}

func errorsOf(output string) string {
	return strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(output)), func(l string) bool {
		return !strings.HasPrefix(l, "ERROR")
	}), "")
}

// rebuild prints a view's rows, and then each step after which they differ.
func (x *Script) rebuild(name string) string {
	rows := func(query string) string {
		lines := slices.DeleteFunc(strings.Split(x.Query(query), "\n"), func(l string) bool {
			return l == "" || strings.HasPrefix(l, "HINT")
		})
		slices.Sort(lines)
		return strings.Join(strings.Fields(strings.Join(lines, ";")), " ")
	}
	var text string
	for _, def := range x.Snapshot().Catalog.All() {
		if def.Name == name {
			text = def.SQL
		}
	}
	last := rows("TABLE " + name)
	out := fmt.Sprintf("%s: %s\n", name, last)
	for _, step := range [][2]string{
		{"RESUME", fmt.Sprintf("ALTER MATERIALIZED VIEW %s SUSPEND; "+
			"ALTER MATERIALIZED VIEW %[1]s RESUME", name)},
		{"REPLACE", strings.Replace(text, "CREATE", "CREATE OR REPLACE", 1)},
	} {
		if refusal := errorsOf(x.Exec(step[1], true)); refusal != "" {
			out += fmt.Sprintf("  %s: %s", step[0], refusal)
		} else if now := rows("TABLE " + name); now != last {
			out, last = out+fmt.Sprintf("  after %s: %s\n", step[0], now), now
		}
	}
	_, query, _ := strings.Cut(text, " AS ")
	if want := rows(query); want != last && !strings.Contains(query, "EMIT") {
		out += fmt.Sprintf("  but its query returns: %s\n", want)
	}
	return out
}
