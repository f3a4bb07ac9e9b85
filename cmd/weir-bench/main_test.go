package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/cmd/internal/cli"
	"weir/testnet/consensussim"
)

// programs caches the binaries that the tests build.
var programs struct {
	dir  string
	once sync.Once
}

func TestMain(m *testing.M) {
	status := m.Run()
	os.RemoveAll(programs.dir)
	os.Exit(status)
}

// weir builds the weir binary once for all tests.
func weir(t *testing.T) string {
	t.Helper()
	programs.once.Do(func() {
		var err error
		if programs.dir, err = os.MkdirTemp("", "weir-bench-test-"); err != nil {
			t.Fatal(err)
		}
		build := exec.Command("go", "build", "-o", programs.dir, "weir/cmd/weir")
		if text, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, text)
		}
	})
	return filepath.Join(programs.dir, "weir")
}

// TestHelp compares the help of every command with the golden file.
func TestHelp(t *testing.T) {
	datadriven.RunTest(t, "testdata/help.txt", func(t *testing.T, _ *datadriven.TestData) string {
		var b strings.Builder
		commands := []string{""}
		for _, c := range new(shell).root().Commands() {
			if !c.Hidden {
				commands = append(commands, c.Name())
			}
		}
		for _, name := range commands {
			var out bytes.Buffer
			args := append(strings.Fields(name), "--help")
			if status := run(t.Context(), args, &out, &out); status != cli.Done {
				t.Errorf("%s: exit status %d", name, status)
			}
			fmt.Fprintf(&b, "==== weir bench %s\n", name)
			for l := range strings.Lines(out.String()) {
				if strings.TrimSpace(l) != "" {
					b.WriteString(strings.TrimRight(l, " \n") + "\n")
				}
			}
		}
		return b.String()
	})
}

// TestRefuses checks invalid flags.
func TestRefuses(t *testing.T) {
	for want, args := range map[string][]string{
		"65 writers, but there must be 1 to 64":  {"network", "--writers", "65"},
		"--repeat must be at least 1":            {"feed", "--repeat", "0"},
		"a rate of -1 rows a second":             {"steady", "--rate", "-1"},
		"--events must be at least 1":            {"engine", "--events", "0"},
		"1 cores, but there must be at least 2":  {"engine", "--cores", "1"},
		"q0 to q22, all and table":               {"engine", "--cores", "2", "--workloads", "q"},
		"101 panels, but there must be 1 to 100": {"light", "--panels", "101"},
		`--kinds has "flood"`:                    {"testnet", "chaos", "--kinds", "flood"},
		"--mib is 0":                             {"join", "--mib", "0"},
		"an epoch of 1ms, but it must be 3s to":  {"members", "--epoch", "1ms"},
		`"weir bench state"?`:                    {"stat"},
		`--output must be text or json, not "x"`: {"engine", "--output", "x"},
	} {
		var out, errOut bytes.Buffer
		if status := run(t.Context(), args, &out, &errOut); status != cli.Misuse ||
			!strings.Contains(errOut.String(), want) {
			t.Errorf("%v: exit status %d, %q, want %q", args, status, errOut.String(), want)
		}
	}
}

// TestConsensus checks that there is a line for each protocol family, and a plot.
func TestConsensus(t *testing.T) {
	var out, errOut bytes.Buffer
	file := filepath.Join(t.TempDir(), "c.svg")
	if status := run(t.Context(), []string{"consensus", "--blocks", "100", "--plot", file}, &out,
		&errOut); status != cli.Done {
		t.Fatal(errOut.String())
	}
	for _, f := range consensussim.All() {
		if !strings.Contains(out.String(), f.Name) {
			t.Errorf("no line for %q:\n%s", f.Name, out.String())
		}
	}
	if b, err := os.ReadFile(file); err != nil || !bytes.Contains(b, []byte("<svg")) {
		t.Errorf("the drawing: %v, %.40s", err, b)
	}
}
