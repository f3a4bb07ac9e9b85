package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// module is the module whose parser is rewritten.
const module = "github.com/multigres/multigres"

// skippedFiles lists the files that only the module's own tests and generators need.
var skippedFiles = map[string]bool{"test_helpers.go": true, "generate.go": true}

// main writes the overlay to directory $1, for go build -modfile=$1/go.mod
// -overlay=$1/overlay.json.
func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: grammar DIR")
		os.Exit(2)
	}
	if err := write(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "grammar:", err)
		os.Exit(1)
	}
}

func write(into string) error {
	if _, err := runGo("mod", "download", module); err != nil { // until then it has no directory
		return err
	}
	source, err := runGo("list", "-m", "-f", "{{.Dir}}", module)
	if err != nil {
		return err
	}
	root, err := runGo("list", "-m", "-f", "{{.Dir}}")
	if err != nil {
		return err
	}
	// Files in the module cache cannot be overlaid, so the module is replaced by a directory that
	// exists only in the overlay. The directory's name does not end up in the binary.
	const virtualDir = "client/verify/wasm/grammar/module"
	replace := map[string]string{
		filepath.Join(root, virtualDir, "go.mod"): filepath.Join(source, "go.mod"),
	}
	for _, dir := range []string{"go/common/parser", "go/common/parser/ast"} {
		names, err := filepath.Glob(filepath.Join(source, dir, "*.go"))
		if err != nil {
			return err
		}
		for _, name := range names {
			base := filepath.Base(name)
			if strings.HasSuffix(base, "_test.go") || skippedFiles[base] {
				continue
			}
			to := filepath.Join(into, strings.ReplaceAll(dir, "/", "-")+"-"+base)
			if err := rewrite(name, to); err != nil {
				return err
			}
			replace[filepath.Join(root, virtualDir, dir, base)] = to
		}
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(into, "overlay.json"), overlay, 0o600); err != nil {
		return err
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		b, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(into, name), b, 0o600); err != nil {
			return err
		}
	}
	_, err = runGo("mod", "edit", "-replace", module+"=./"+virtualDir, filepath.Join(into, "go.mod"))
	return err
}

// rewrite writes the overlay version of one file of the module.
func rewrite(from, to string) error {
	b, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	text := string(b)
	if filepath.Base(from) == "postgres.go" {
		rules, err := os.ReadFile(strings.TrimSuffix(from, ".go") + ".y")
		if err != nil {
			return err
		}
		g := rulesOf(string(rules))
		if err := g.check(text); err != nil {
			return err
		}
		needed, err := g.needed("stmt", "SelectStmt")
		if err != nil {
			return err
		}
		if text, err = split(narrow(text), needed); err != nil {
			return err
		}
	} else if text, err = stubStringMethods(text); err != nil {
		return err
	}
	return os.WriteFile(to, []byte(text), 0o600)
}

// runGo runs the go command and returns its output.
func runGo(args ...string) (string, error) {
	cmd := exec.Command("go", args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w", strings.Join(args, " "), err)
	}
	return strings.TrimSpace(string(out)), nil
}
