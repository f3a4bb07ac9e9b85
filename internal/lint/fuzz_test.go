package lint

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// notFuzzed lists the packages that export a decoder and have no fuzz target, with the reason.
var notFuzzed = map[string]string{
	"app/logrows":       "calls the decoders of stream/row and app/zstd",
	"app/table":         "calls the decoders of stream/row; app/dml fuzzes its state",
	"app/writeset":      "app/dml fuzzes its state",
	"edge/gateway":      "calls the decoders of edge/decode",
	"edge/serialport":   "splits a setting, and calls strconv",
	"edge/serialserver": "checks the options of an address that edge/settings has parsed",
	"edge/sink":         "splits a setting, and calls strconv",
	"edge/sink/files":   "splits a setting, and calls strconv",
	"lake/scan":         "calls the decoders of stream/row, for rows that a proof covers",
	"internal/tlspin":   "calls encoding/pem and crypto/x509",
	"node/dispatch":     "calls the parser of stream/sql/parse; node/subscribe fuzzes Split",
	"node/plancache":    "calls the parser of stream/sql/parse",
	"node/session":      "calls the parsers of stream/sql/parse and stream/value, and strconv",
	"stream/blob":       "calls encoding/hex",
	"stream/cost":       "calls the decoder of stream/plan",
	"stream/engine":     "calls the decoders of stream/row",
	"stream/fn":         "only charges for parsing",
	"stream/operator":   "only charges for parsing",
	"stream/sql":        "calls the parser of stream/sql/parse",
	"stream/policy":     "calls the decoder of stream/expr",

	"client/verify/comet": "forwards to ledger/comet",
}

var (
	exportedDecoder = regexp.MustCompile(
		`(?m)^func (?:\([^)]*\) )?((?:Decode|Unmarshal|Parse)(?:[A-Z]\w*)?)[(\[]`)
	fuzzTarget = regexp.MustCompile(`(?m)^func (Fuzz[A-Z_0-9]\w*)\(`)
)

// declared returns the functions that match a pattern, in a package's tests or in its other files.
func declared(t *testing.T, pkg string, tests bool, pattern *regexp.Regexp) (names []string) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(repoRoot, pkg, "*.go"))
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") != tests {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range pattern.FindAllSubmatch(text, -1) {
			names = append(names, string(m[1]))
		}
	}
	return names
}

func TestDecodersHaveFuzzTargets(t *testing.T) {
	pkgs, err := scan(repoRoot)
	if err != nil {
		t.Fatal(err)
	}
	unused := maps.Clone(notFuzzed)
	for _, p := range pkgs {
		decoders := declared(t, p.path, false, exportedDecoder)
		if len(decoders) == 0 || len(declared(t, p.path, true, fuzzTarget)) > 0 {
			continue
		}
		if delete(unused, p.path); notFuzzed[p.path] == "" {
			t.Errorf("%s exports %v and has no fuzz target: add one, or a reason to notFuzzed", p.path,
				decoders)
		}
	}
	for pkg := range unused {
		t.Errorf("%s needs no entry in notFuzzed: delete it", pkg)
	}
}

func TestLongFuzzTargetsExist(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(repoRoot, "scripts", "fuzz-long.txt"))
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		pkg, target, _ := strings.Cut(strings.TrimSpace(line), " ")
		if pkg != "" && pkg != "#" && !slices.Contains(declared(t, pkg, true, fuzzTarget), target) {
			t.Errorf("scripts/fuzz-long.txt lists %s %s, which does not exist", pkg, target)
		}
	}
}
