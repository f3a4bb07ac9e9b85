package lint

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// folderLevels orders the top-level folders, lowest first. Code imports only its own folder and the
// folders of lower levels. ARCHITECTURE.md draws the same order.
var folderLevels = [][]string{
	{"internal"},
	{"proto", "protocol", "web"},
	{"stream", "ledger"},
	{"app"},
	{"client"},
	{"consensus", "lake"},
	{"node"},
	{"light", "edge"},
	{"testnet"},
	{"cmd", "java", "packaging", "python", "typescript"},
}

func TestFoldersImportOneWay(t *testing.T) {
	pkgs, err := scan(repoRoot)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range folderFaults(pkgs) {
		t.Error(f)
	}
}

// folderOf returns the top-level folder of a package, and its level or -1.
func folderOf(path string) (folder string, level int) {
	folder, _, _ = strings.Cut(path, "/")
	return folder, slices.IndexFunc(folderLevels, func(l []string) bool {
		return slices.Contains(l, folder)
	})
}

// folderFaults returns the imports that break the order of folders.
func folderFaults(pkgs []pkg) (faults []string) {
	for _, p := range pkgs {
		folder, level := folderOf(p.path)
		if level < 0 {
			faults = append(faults, folder+" is not in folderLevels")
			continue
		}
		for _, imp := range p.imports {
			own, ok := strings.CutPrefix(imp, module)
			other, otherLevel := folderOf(own)
			if ok && other != folder && otherLevel >= level {
				faults = append(faults, fmt.Sprintf("%s imports %s, but %s is not below %s",
					p.path, own, other, folder))
			}
		}
	}
	return faults
}

func TestPlantedFolderFaults(t *testing.T) {
	got := folderFaults([]pkg{
		{"app/link", []string{"fmt", module + "app/tx", module + "client/api", module + "ledger"}},
		{"internal/export", []string{module + "client"}},
		{"ledger", []string{module + "stream/row"}},
		{"tools", nil},
	})
	want := []string{
		"app/link imports client/api, but client is not below app",
		"internal/export imports client, but client is not below internal",
		"ledger imports stream/row, but stream is not below ledger",
		"tools is not in folderLevels",
	}
	if !slices.Equal(got, want) {
		t.Errorf("faults = %q, want %q", got, want)
	}
}
