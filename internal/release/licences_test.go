package release

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// This file maintains LICENSES-THIRD-PARTY, which is shipped with every binary. It contains the
// licences of all modules that the binaries link and of the console's libraries. The test fails
// when a dependency is added or changed; run it with -rewrite to regenerate the file.

var rewrite = flag.Bool("rewrite", false, "write LICENSES-THIRD-PARTY anew")

const file = "../../LICENSES-THIRD-PARTY"

// module is a dependency with the licence files in its directory.
type module struct {
	Path, Version, Dir string
	texts              []string
}

// names identifies each licence by a distinctive phrase, with the longest licences first.
var names = []struct{ name, words string }{
	{"FTL", "choice of exactly one of the following two licenses: * the freetype license"},
	{"Apache-2.0", "apache license version 2.0"},
	{"Apache-2.0", "apache-2.0 software license"},
	{"CC-BY-4.0", "creative commons attribution 4.0 international public license"},
	{"MPL-2.0", "mozilla public license version 2.0"},
	{"BSL-1.0", "boost software license"},
	{"OFL-1.1", "sil open font license"},
	{"CC0-1.0", "cc0 1.0"},
	{"BSD-3-Clause", "neither the name"},
	{"BSD-3-Clause", "names of its contributors may be used to endorse"},
	{"BSD-2-Clause", "redistributions in binary form must reproduce"},
	{"ISC", "with or without fee is hereby granted"},
	{"MIT", "permission is hereby granted, free of charge"},
	{"Unlicense", "free and unencumbered software released into the public domain"},
}

// TestLicences checks that the file lists every linked module with its version and licence.
func TestLicences(t *testing.T) {
	mods, err := modules("weir/cmd/weir", "weir/cmd/weir-bench", "weir/cmd/weir-edge")
	if err != nil {
		t.Fatal(err)
	}
	scripts, err := scripts("../../web/packages")
	if err != nil {
		t.Fatal(err)
	}
	text := write(t, append(mods, scripts...))
	if *rewrite {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(file)
	if err != nil || string(got) != text {
		t.Errorf("%s is not what the modules say (%v): write it anew with -rewrite",
			filepath.Base(file), err)
	}
}

// modules returns the sorted dependencies of the given programs, excluding Weir itself.
func modules(programs ...string) ([]*module, error) {
	var out []byte
	for _, target := range [][]string{
		{"GOOS=linux", "GOARCH=amd64", "CGO_ENABLED=1"},
		{"GOOS=darwin", "GOARCH=arm64", "CGO_ENABLED=0"},
		{"GOOS=windows", "GOARCH=amd64", "CGO_ENABLED=0"},
	} {
		cmd := exec.Command("go", append([]string{"list", "-deps", "-json=Module"}, programs...)...)
		cmd.Env = append(os.Environ(), target...)
		list, err := cmd.Output()
		if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		out = append(out, list...)
	}
	found := map[string]*module{}
	for dec := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p struct{ Module *module }
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, err
		}
		if m := p.Module; m != nil && m.Version != "" && found[m.Path] == nil {
			found[m.Path] = m
			if err := m.read(); err != nil {
				return nil, err
			}
		}
	}
	return slices.SortedFunc(maps.Values(found), func(a, b *module) int {
		return cmp.Compare(a.Path, b.Path)
	}), nil
}

// scripts returns the libraries of the console, each of which is in a directory NAME-VERSION.
func scripts(dir string) (out []*module, err error) {
	all, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, one := range all {
		name, version, _ := strings.Cut(one.Name(), "-")
		m := &module{Path: "npm " + name, Version: version, Dir: filepath.Join(dir, one.Name())}
		if err := m.read(); err != nil {
			return nil, err
		}
		out = append(out, m)
	}
	return out, nil
}

// read reads the licence files of a module, which may be in a subdirectory. Eclipse modules may be
// used under the Eclipse Distribution License, which is BSD-3-Clause and has its own file.
func (m *module) read() error {
	var files []string
	for _, words := range []string{"[Ll][Ii][Cc][Ee][Nn]*", "COPYING*", "NOTICE*", "edl-v*"} {
		at, err := filepath.Glob(filepath.Join(m.Dir, words))
		if err != nil {
			return err
		}
		files = append(files, at...)
	}
	// Eclipse modules are dual-licensed. Weir chooses the BSD licence.
	if chosen := filepath.Join(m.Dir, "edl-v10"); exists(chosen) {
		files = []string{chosen}
	}
	inside, err := filepath.Glob(filepath.Join(m.Dir, "licenses", "*.txt"))
	if err != nil {
		return err
	}
	for _, f := range append(files, inside...) {
		if s, err := os.Stat(f); err != nil || s.IsDir() || strings.HasSuffix(f, ".go") {
			continue
		}
		b, err := os.ReadFile(f)
		if err != nil {
			return err
		}
		lines := strings.Split(strings.ReplaceAll(string(b), "\r\n", "\n"), "\n")
		for i, l := range lines {
			lines[i] = strings.TrimRight(l, " \t")
		}
		m.texts = append(m.texts, strings.Trim(strings.Join(lines, "\n"), "\n"))
	}
	return nil
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// nameOf returns the name of a module's licence.
func (m *module) nameOf() string {
	words := strings.ToLower(strings.Join(strings.Fields(strings.Join(m.texts, "\n")), " "))
	words = strings.ReplaceAll(words, "license, version", "license version")
	for _, n := range names {
		if strings.Contains(words, n.words) {
			return n.name
		}
	}
	return ""
}

// write lists the modules, followed by each distinct licence text and the modules that it applies
// to.
func write(t *testing.T, mods []*module) string {
	var b strings.Builder
	b.WriteString("Weir's programs contain these modules. The texts of their licences follow.\n\n")
	var texts []string
	of := map[string][]string{}
	for _, m := range mods {
		name := m.nameOf()
		if name == "" {
			t.Errorf("%s %s has no licence that is known here", m.Path, m.Version)
		}
		fmt.Fprintf(&b, "%-13s %s %s\n", name, m.Path, m.Version)
		for _, text := range m.texts {
			if of[text] == nil {
				texts = append(texts, text)
			}
			of[text] = append(of[text], m.Path)
		}
	}
	for _, text := range texts {
		covers := strings.Join(of[text], "\n")
		fmt.Fprintf(&b, "\n%s\n%s\n\n%s\n", strings.Repeat("=", 80), covers, text)
	}
	return b.String()
}
