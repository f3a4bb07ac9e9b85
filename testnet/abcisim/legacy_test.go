package abcisim

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

// legacyRow is a row of the table in protocol/legacy.
type legacyRow struct {
	fixedIn int
	comment string
}

func legacyTable(t *testing.T) map[string]legacyRow {
	rows := map[string]legacyRow{}
	row := regexp.MustCompile(`(?m)^((?:\t//.*\n)*)\t([A-Z]\w+) += fixedIn(\d+)`)
	for _, m := range row.FindAllStringSubmatch(readFiles(t, "../../protocol/legacy/*.go"), -1) {
		version, _ := strconv.Atoi(m[3])
		rows[m[2]] = legacyRow{version, strings.ReplaceAll(m[1], "\n\t//", "")}
	}
	return rows
}

func readFiles(t *testing.T, pattern string) string {
	var all strings.Builder
	names, _ := filepath.Glob(pattern)
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		all.Write(text)
	}
	return all.String()
}

// TestLegacy shows each preserved bug beside its correction. The commands are those of RunScripts,
// and one more:
//
//	bug name=Name [nochecks] [arguments of network]
//	  Starts two networks: one on the version that fixed the bug, and one on the version before. The
//	  commands up to the next bug run on both, and at least one must have different results.
//	  nochecks turns off the comparison with the oracle on the older network.
func TestLegacy(t *testing.T) {
	table := legacyTable(t)
	datadriven.Walk(t, "testdata/legacy", func(t *testing.T, path string) {
		var networks [2]*Script
		var name string
		alike := map[string]bool{}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "bug" {
				d.ScanArgs(t, "name", &name)
				networks, alike[name] = aroundFix(t, d, table[name].fixedIn), true
				return ""
			}
			var out [2]string
			for i, x := range networks {
				x.t = t
				out[i] = x.dispatch(d)
			}
			if out[0] == out[1] {
				return out[0]
			}
			delete(alike, name)
			fixed := table[name].fixedIn
			return fmt.Sprintf("version %d:\n%sversion %d:\n%s", fixed-1, out[0], fixed, out[1])
		})
		if len(alike) > 0 {
			t.Errorf("both versions behave alike for %v", slices.Sorted(maps.Keys(alike)))
		}
	})
}

// aroundFix starts networks on the version before fixedIn, and on that version.
func aroundFix(t *testing.T, d *datadriven.TestData, fixedIn int) (networks [2]*Script) {
	if fixedIn == 0 {
		d.Fatalf(t, "protocol/legacy has no such bug")
	}
	args := slices.DeleteFunc(slices.Clone(d.CmdArgs), func(a datadriven.CmdArg) bool {
		return a.Key == "name" || a.Key == "nochecks"
	})
	for i := range networks {
		networks[i] = newScript(t, &datadriven.TestData{
			Cmd: "network", CmdArgs: append(arguments(fmt.Sprint("version=", fixedIn-1+i)), args...),
		})
		networks[i].KeepOneNode()
		networks[i].SkipChecks = i == 0 && d.HasArg("nochecks")
	}
	return networks
}

func TestEveryLegacyBugHasASymptomAndATest(t *testing.T) {
	scenarios := readFiles(t, "testdata/legacy/*")
	for name, row := range legacyTable(t) {
		if !strings.HasPrefix(row.comment, "\t// "+name+": ") {
			t.Errorf("%s has no comment with its symptom", name)
		}
		test := regexp.MustCompile(`Test: ([\w/]+)\.(Test\w+)`).FindStringSubmatch(row.comment)
		switch {
		case test == nil && !regexp.MustCompile(`(?m)^bug name=`+name+`\b`).MatchString(scenarios):
			t.Errorf("%s has no scenario in testdata/legacy, and names no test", name)
		case test != nil &&
			!strings.Contains(readFiles(t, "../../"+test[1]+"/*_test.go"), "func "+test[2]+"("):
			t.Errorf("%s names the test %s, which %s does not have", name, test[2], test[1])
		}
	}
}
