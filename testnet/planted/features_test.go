package planted

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"weir/protocol"
)

var chains = flag.String("chains", "", "directory of chains for TestChainsUseEveryFeature")

// features returns the names of what the newest protocol version changes, and the edits that undo
// the one that is planted. A name stands for a constant in protocol/feature/feature.go, or for all
// constants in another file of the tables, such as "members".
//
// The constants of one version are equal, so the edits put a number above their 20 lowest bits.
func features(t *testing.T) (names []string, edits []edit) {
	row := regexp.MustCompile(fmt.Sprintf(`(?m)^\t([A-Z]\w+) +(?:Since = |= fixedIn)%d`,
		protocol.Newest))
	files, _ := filepath.Glob(root + "/protocol/*/*.go")
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range row.FindAllStringSubmatch(string(source), -1) {
			name := strings.TrimSuffix(filepath.Base(file), ".go")
			if name == "feature" {
				name = m[1]
			}
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
			numbered := fmt.Sprintf("%s | %d<<20", m[0], slices.Index(names, name)+1)
			edits = append(edits, edit{strings.TrimPrefix(file, root+"/"), m[0], numbered})
		}
	}
	if len(names) == 0 {
		t.Fatal("the tables in protocol have nothing for the newest version")
	}
	const rules = "protocol/rules.go"
	const supports, has = "(f feature.Since) bool {", "(b legacy.Bug) bool {"
	return names, append(edits,
		edit{rules, supports, supports + " if undone(uint32(f)) { return false }; f %= 1 << 20;"},
		edit{rules, has, has + " if undone(uint32(b)) { return true }"},
		edit{rules, "// For returns", fmt.Sprintf("var names = %#v\n", names) +
			"func undone(n uint32) bool { return n>>20 > 0 && names[n>>20-1] == planted }\n// For returns"})
}

// TestChainsUseEveryFeature checks that some chain has another app hash, result or metered work
// without each feature. Otherwise, replaying the chains would prove nothing about it.
func TestChainsUseEveryFeature(t *testing.T) {
	if *chains == "" {
		t.Skip("scripts/determinism runs it")
	}
	b := newBuild(t, allEdits(t))
	names, _ := features(t)
	replay := func(t *testing.T, without string) string {
		return b.test(t, without, "testnet/recorded", "-test.run=TestChains", "-chains="+*chains)
	}
	if failure := replay(t, ""); failure != "" {
		t.Fatalf("the chains differ with all features: %s", failure)
	}
	differs := regexp.MustCompile(`\S+\.chain: .*`)
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			failure := replay(t, name)
			if !differs.MatchString(failure) {
				t.Fatalf("no chain depends on the feature: %.1000s", failure)
			}
			t.Log(differs.FindString(failure))
		})
	}
}
