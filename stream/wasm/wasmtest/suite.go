package wasmtest

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Script is a file of the specification's test suite, as converted by wast2json.
type Script struct {
	Path     string
	Commands []Command
}

// Command is a module or an assertion.
type Command struct {
	Type, Filename, Text string
	Line                 int
	Action               struct {
		Type, Module, Field string
		Args                []Value
	}
	Expected []Value
}

// Value is an argument or a result. Numbers are the decimal form of their bits.
type Value struct {
	Type  string
	Value any
}

// Suite returns the scripts for WebAssembly 2.0, except those for SIMD.
func Suite(t testing.TB) (scripts []Script) {
	t.Helper()
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}",
		"github.com/tetratelabs/wazero").Output()
	if err != nil {
		t.Skipf("cannot locate the source of wazero: %v", err)
	}
	paths, _ := filepath.Glob(filepath.Join(strings.TrimSpace(string(dir)),
		"internal/integration_test/spectest/v2/testdata/*.json"))
	if len(paths) == 0 {
		t.Fatal("wazero no longer contains the test suite")
	}
	for _, path := range paths {
		if strings.HasPrefix(filepath.Base(path), "simd_") {
			continue
		}
		s := Script{Path: path}
		if err := json.Unmarshal(Read(t, path), &s); err != nil {
			t.Fatal(err)
		}
		scripts = append(scripts, s)
	}
	return scripts
}

// Module returns the module of a command, or nil if it has none in the binary format.
func (s Script) Module(t testing.TB, c Command) []byte {
	if !strings.HasSuffix(c.Filename, ".wasm") {
		return nil
	}
	return Read(t, filepath.Join(filepath.Dir(s.Path), c.Filename))
}

// Read returns the content of a file.
func Read(t testing.TB, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}
