package apptest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

// outcome runs the tests of a folder, and returns what has happened without the folder's name.
func outcome(t *testing.T, dir, only string) string {
	var b strings.Builder
	err := Run(t.Context(), dir, regexp.MustCompile(only), func(r Result) {
		if r.Failure == nil {
			b.WriteString("ok " + r.Name + "\n")
		} else {
			b.WriteString("FAIL " + r.Name + "\n" + r.Failure.Error() + "\n")
		}
	})
	if err != nil {
		b.WriteString("ERROR " + err.Error() + "\n")
	}
	return filepath.ToSlash(strings.ReplaceAll(b.String(), dir+string(filepath.Separator), ""))
}

// TestScenarios has the command "test [run=pattern]". In its input, "= path" begins a file, and a
// single dot stands for an empty line.
func TestScenarios(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			dir, only := t.TempDir(), ""
			d.MaybeScanArgs(t, "run", &only)
			for _, file := range strings.Split("\n"+d.Input, "\n= ")[1:] {
				name, text, _ := strings.Cut(strings.ReplaceAll(file, "\n.\n", "\n\n"), "\n")
				name = filepath.Join(dir, name)
				if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			return outcome(t, dir, only)
		})
	})
}

// TestGuideShowsTheExample also requires that the example passes.
func TestGuideShowsTheExample(t *testing.T) {
	const dir = "../../../examples/charging"
	got := outcome(t, dir, "")
	if strings.Count("\n"+got, "\nok ") != 4 || strings.Count(got, "\n") != 4 {
		t.Error(got)
	}
	guide, err := os.ReadFile("../../../docs/guides/testing.md")
	if err != nil {
		t.Fatal(err)
	}
	tests, err := os.ReadFile(dir + "/tests/billing.sql")
	if err != nil || !strings.Contains(string(guide), string(tests)) {
		t.Errorf("the guide does not show tests/billing.sql: %v", err)
	}
}
