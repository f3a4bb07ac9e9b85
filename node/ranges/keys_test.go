package ranges

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"weir/app/units"
	"weir/client/ranges"
	"weir/ledger/proof"
)

// declared returns the numbers that a pattern captures in the source of a package, by the text that
// it matches.
func declared(t *testing.T, pkg, pattern string) map[string]byte {
	files, _ := filepath.Glob(filepath.Join("../..", pkg, "*.go"))
	out := map[string]byte{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1) {
			n, err := strconv.ParseUint(m[1], 0, 8)
			if err != nil {
				t.Fatal(err)
			}
			out[m[0]] = byte(n)
		}
	}
	if len(out) == 0 {
		t.Fatalf("%s has no %s", pkg, pattern)
	}
	return out
}

// TestEveryKindHasARule fails for a new kind of unit or key until somebody decides who may read it.
func TestEveryKindHasARule(t *testing.T) {
	for what, kind := range declared(t, "app/units", `\bKind\w+ += (\w+)`) {
		if unitRules[kind] == nil {
			t.Errorf("unitRules lacks %s", what)
		}
	}
	keys := map[string]keyKind{}
	for what, kind := range declared(t, "app/units", `\[\]byte\{Tag, (\w+)\}`) {
		keys[what] = keyKind{units.KindMeta, units.Tag, kind}
	}
	for what, kind := range declared(t, "stream/catalog", `Leaf\w+ +LeafKind = (\w+)`) {
		keys[what] = keyKind{units.KindCatalog, units.Tag, kind}
	}
	for _, pkg := range []string{"app/units", "app/sysunits"} {
		for what, n := range declared(t, pkg, `\w+Tag = (?:units\.)?Tag \+ (\d+)`) {
			keys[what] = keyKind{unit: units.KindCatalog, tag: units.Tag + n}
		}
	}
	for what, kind := range keys {
		if keyRules[kind] == nil {
			t.Errorf("keyRules lacks %s", what)
		}
	}
	if len(keys) != len(keyRules) {
		t.Errorf("%d kinds of keys were found, but %d have rules", len(keys), len(keyRules))
	}
}

func TestUnlistedUnitsAreDenied(t *testing.T) {
	unlisted := []proof.Unit{
		proof.NewUnit(units.KindLinks, 1024, 0), units.TemporaryMeta(),
		units.System(units.KindSecrets), units.System(units.KindTraining), units.Operator(1, 1),
	}
	for kind := range 256 {
		if unitRules[byte(kind)] == nil {
			unlisted = append(unlisted, units.System(byte(kind)))
		}
	}
	for _, u := range unlisted {
		if c := (&check{q: &ranges.Request{Trees: []ranges.Tree{{Unit: u}}}}); c.mayRead() == nil {
			t.Errorf("the unit %x is served", u[:])
		}
	}
}
