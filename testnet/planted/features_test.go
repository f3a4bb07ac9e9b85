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

var chains = flag.String("chains", "", "absolute path of the chains for TestChainsUseEveryFeature")

// unreplayed lists what the newest version changes outside the execution of blocks.
var unreplayed = map[string]string{
	"MedianRoundsDown": "CometBFT computes the time of a block",
}

// features returns the names of the additions and corrections of the newest protocol version, and
// the edits that undo the one that is planted. With the name "trace", they undo none, and print
// which of them each chain consults.
//
// The constants of one version are equal, so the edits put a number above their 20 lowest bits.
func features(t *testing.T) (names []string, edits []edit) {
	row := regexp.MustCompile(fmt.Sprintf(`(?m)^(?:\t|const )([A-Z]\w+) +(?:Since = |= fixedIn)%d`,
		protocol.Newest))
	files, _ := filepath.Glob(root + "/protocol/*/*.go")
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range row.FindAllStringSubmatch(string(source), -1) {
			names = append(names, m[1])
			numbered := fmt.Sprintf("%s | %d<<20", m[0], len(names))
			edits = append(edits, edit{strings.TrimPrefix(file, root+"/"), m[0], numbered})
		}
	}
	if len(names) == 0 && protocol.Draft == 0 { // a draft begins without differences
		t.Fatal("the tables in protocol have nothing for the newest version")
	}
	const rules = "protocol/rules.go"
	const supports, has = "(f feature.Since) bool {", "(b legacy.Bug) bool {"
	const read = "func Read(path string) (*Chain, error) {"
	return names, append(edits,
		edit{"testnet/recorded/chain.go", read, read + ` os.Setenv("WEIR_CHAIN", path)`},
		edit{rules, supports, supports + " if r.undoes(uint32(f)) { return false }; f %= 1 << 20;"},
		edit{rules, has, has + " if r.undoes(uint32(b)) { return true }; b %= 1 << 20;"},
		edit{rules, `"cmp"`, `"cmp"; "os"; "sync"`},
		edit{rules, "// For returns", fmt.Sprintf("var names = %#v\n%s// For returns", names, undoes)})
}

const undoes = `var consulted sync.Map
func (r Rules) undoes(n uint32) bool {
	if n>>20 == 0 || r.version != 0 {
		return false
	}
	name := names[n>>20-1]
	if planted == "trace" {
		key := [2]string{name, os.Getenv("WEIR_CHAIN")}
		if _, again := consulted.LoadOrStore(key, nil); !again {
			os.Stdout.WriteString("consulted " + key[0] + " " + key[1] + "\n")
		}
	}
	return name == planted
}
`

// TestChainsUseEveryFeature checks that some chain has another app hash, result or metered work
// without each feature. Otherwise, replaying the chains would prove nothing about it.
func TestChainsUseEveryFeature(t *testing.T) {
	if *chains == "" {
		t.Skip("scripts/determinism runs it")
	}
	names, edits := features(t)
	b := newBuild(t, edits)
	replay := func(t *testing.T, without, dir string) (string, error) {
		return b.run(t, without, "testnet/recorded", "-test.run=TestChains", "-chains="+dir)
	}
	differs := regexp.MustCompile(`\S+\.chain: .*`)
	trace, err := replay(t, "trace", *chains)
	if err != nil {
		t.Error("with all features:", regexp.MustCompile(`consulted .*\n`).ReplaceAllString(trace, ""))
	}
	if differs.MatchString(trace) {
		return
	}
	for _, name := range slices.DeleteFunc(names, func(n string) bool { return unreplayed[n] != "" }) {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir() // of the chains that can differ
			consulted := regexp.MustCompile("consulted " + name + " (.+)")
			for _, m := range consulted.FindAllStringSubmatch(trace, -1) {
				if err := os.Symlink(m[1], filepath.Join(dir, filepath.Base(m[1]))); err != nil {
					t.Fatal(err)
				}
			}
			out, _ := replay(t, name, dir)
			if !differs.MatchString(out) {
				t.Fatalf("no chain depends on the feature: %.300s", out)
			}
			t.Log(differs.FindString(out))
		})
	}
}
