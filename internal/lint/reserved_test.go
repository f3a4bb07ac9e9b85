package lint

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
)

// reservedPage contains a table of registries, each with reserved and free numbers.
const reservedPage = "docs/spec/reserved.md"

// registry specifies where the code assigns the numbers of one row of that table.
type registry struct {
	files  string // a glob pattern
	within string // the part of a file to search; empty for all of it
	item   string // matches one item; its group captures the number
	// number computes the number of the n-th item, counting from 0, if that is not the captured value.
	number func(n int, group uint64) uint64
}

const headerSchema = "proto/weir/v1/header.proto"

var registries = map[string]registry{
	"operations":              {headerSchema, `(?s)message Operation \{.*?\n\}`, `= (\d+);`, nil},
	"fields of a header":      {headerSchema, `(?s)message Header \{.*?\n\}`, `= (\d+);`, nil},
	"versions of an envelope": {"app/tx/*.go", "", `(?m)^\s*(?:const )?Version\w* += (\d+)`, nil},
	"codes of results":        {"app/tx/codes.go", "", `Code\w+ +uint32 = (\d+)`, nil},
	"units":                   {"app/units/*.go", "", `Kind\w+ += (0x\w+)`, nil},
	"keys of unit `01`":       {"app/units/*.go", "", `\[\]byte\{Tag, (\w+)\}`, nil},
	"keys of unit `02`":       {"app/auth/*.go", "", `kind\w+ += (0x\w+)`, nil},
	"keys of unit `03`":       {"app/l*/*.go", "", `kind\w+ += (0x\w+)`, nil},
	"parameters": {
		"app/auth/parameters.go", `(?s)return \[\]bound\{.*?\n\t\}`, `\{\d+, "\w+",()`,
		func(n int, _ uint64) uint64 { return uint64(n) + 1 },
	},
	"rights on the network": {
		"app/auth/rights.go", `(?s)\tCreate +Rights = 1 << iota.*?\n\)`, `(?m)^\t[A-Z]()`,
		func(n int, _ uint64) uint64 { return 1 << n },
	},
	"leaves of the catalog":   {"stream/catalog/*.go", "", `LeafKind = (\w+)`, nil},
	"classes of names":        {"app/units/*.go", "", `NameClass = (\w+)`, nil},
	"kinds of relations":      {"stream/catalog/*.go", "", ` Kind = (\d+)`, nil},
	"formats of a definition": {"stream/catalog/*.go", "", `\tdefinition\w+ += (\d+)`, nil},
	"bits of a definition":    {"stream/catalog/*.go", "", `\bbit[A-Z]\w+ += (\d+)`, nil},
	"formats of a function":   {"stream/catalog/*.go", "", `\tfunction\w+ += (\d+)`, nil},
	"formats of an index":     {"stream/catalog/*.go", "", `\t(?:index|covering)Format += (\d+)`, nil},
	"kinds of values":         {"stream/value/type.go", "", ` Kind = (\d+)`, nil},
	"plan codecs":             {"stream/plan/codec.go", "", `Codec\w* += (\d+)`, nil},
	"nodes of plans":          {"stream/plan/*.go", "", `\ttag\w+ += (\d+)`, nil},
	"forms of expressions":    {"stream/expr/*.go", "", `\tform\w+ += (\d+)`, nil},
	"aggregates":              {"stream/fn/aggregates/*.go", "", ` ID = (\d+)`, nil},
	"window functions":        {"stream/fn/windows/*.go", "", ` ID = (\d+)`, nil},
	"versions of a log leaf":  {"app/leaf/*.go", "", `\tVersion\w* += (\d+)`, nil},
	"third byte of an evidence format": {
		"client/verify/*.go", "", `Format\w+ += 1 << (\d+)`,
		func(_ int, shift uint64) uint64 { return 1 << shift >> 16 },
	},
}

// TestReserved checks that the code uses no number that the page lists as reserved or free.
func TestReserved(t *testing.T) {
	faults, err := misused(os.DirFS(repoRoot), registries)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range faults {
		t.Error(f)
	}
}

// TestPlantedReserved checks the rule on code that uses listed numbers, and on registries that
// match nothing.
func TestPlantedReserved(t *testing.T) {
	faults, err := misused(fstest.MapFS{
		reservedPage: {Data: []byte("| registry | reserved | next free |\n|---|---|---|\n" +
			"| a | `0a` for 1, 2 more | 3, 4 |\n| b | | 1 |\n| c | | 1 |\n")},
		"a.go":      {Data: []byte("x = 1; y = 0x0a; z = 4")},
		"a_test.go": {Data: []byte("x = 2")},
	}, map[string]registry{
		"a": {"*.go", "", `= (\w+)`, nil}, "b": {"*.go", "", `is (\w+)`, nil}, "d": {},
	})
	want := []string{
		"a: the code has taken 10", "a: the code has taken 4", "b: no numbers found in the code",
		"c: no numbers found in the code", "d: no row in the page",
	}
	if err != nil || !slices.Equal(faults, want) {
		t.Errorf("%q, %v, want %q", faults, err, want)
	}
}

var (
	registryRow = regexp.MustCompile(`(?m)^\| (.+?) \|(.*)\|(.*)\|$`)
	// at the start of a list item
	listed = regexp.MustCompile("(?:^|,) (?:`([0-9a-f]{2})`|([0-9]+))")
)

// misused returns the numbers listed on the page that the code uses.
func misused(root fs.FS, all map[string]registry) (faults []string, err error) {
	page, err := fs.ReadFile(root, reservedPage)
	if err != nil {
		return nil, err
	}
	left := maps.Clone(all)
	for _, row := range registryRow.FindAllStringSubmatch(string(page), -1)[1:] {
		name := row[1]
		delete(left, name)
		taken, err := all[name].assigned(root)
		if err != nil {
			return nil, err
		}
		if len(taken) == 0 {
			faults = append(faults, name+": no numbers found in the code")
		}
		for _, m := range listed.FindAllStringSubmatch(row[2]+","+row[3], -1) {
			text := m[2]
			if text == "" {
				text = "0x" + m[1]
			}
			if n, _ := strconv.ParseUint(text, 0, 64); taken[n] {
				faults = append(faults, fmt.Sprintf("%s: the code has taken %d", name, n))
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(left)) {
		faults = append(faults, name+": no row in the page")
	}
	return faults, nil
}

// assigned returns the numbers that the code has assigned.
func (r registry) assigned(root fs.FS) (map[uint64]bool, error) {
	files, err := fs.Glob(root, r.files)
	if err != nil {
		return nil, err
	}
	out := map[uint64]bool{}
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		text, err := fs.ReadFile(root, file)
		if err != nil {
			return nil, err
		}
		if r.within != "" {
			text = regexp.MustCompile(r.within).Find(text)
		}
		for i, m := range regexp.MustCompile(r.item).FindAllSubmatch(text, -1) {
			n, err := strconv.ParseUint(string(m[1]), 0, 64)
			if r.number != nil {
				n = r.number(i, n)
			} else if err != nil {
				return nil, fmt.Errorf("%s: %w", file, err)
			}
			out[n] = true
		}
	}
	return out, nil
}
