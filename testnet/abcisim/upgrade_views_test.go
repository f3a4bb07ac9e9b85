package abcisim

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/app/protocol"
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
			x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(3, %d, '%s')$$)", x.Height()+12,
				protocol.UpgradeName("", 3)))
			x.supports("alpha")
			return x.Command("blocks n=12", "") + x.Command("version", "")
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
