package main

import (
	"bytes"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// TestSmall checks that the binary does not link the large libraries that only weir needs.
func TestSmall(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", ".").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, large := range []string{
		"parquet-go", "jackc/pgx", "twmb/franz-go", "weir/ledger\n", "weir/ledger/store",
	} {
		if strings.Contains(string(out), large) {
			t.Errorf("it has %s", large)
		}
	}
}

// TestLeftToWeir checks that the error for an unsupported source type names the binary that
// supports it.
func TestLeftToWeir(t *testing.T) {
	var told bytes.Buffer
	file := t.TempDir() + "/edge.toml"
	text := "[[source]]\nname = 'till'\nfrom = 'kafka:broker:9092/till'\nto = ['sales']\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if run([]string{"check", file}, nil, &told, &told) == 0 ||
		!strings.Contains(told.String(), "the program weir supports more") {
		t.Error(told.String())
	}
}
