package fileio

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestTypedFileIsNotTailedAsLines(t *testing.T) {
	log := filepath.Join(t.TempDir(), "a.log")
	if err := os.WriteFile(log, []byte("PAR1 ready\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]error{
		"../load/testdata/plain.parquet": ErrNotLines, "../load/testdata/plain.xlsx": ErrNotLines,
		log: nil,
	} {
		lines := Open(path)
		_, err := lines.Read(t.Context(), 1)
		if err = errors.Join(err, lines.Close()); !errors.Is(err, want) {
			t.Errorf("%s: %v", path, err)
		}
	}
}
