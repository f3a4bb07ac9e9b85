package uncached

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// TestRate checks that a file of ReadBytes bytes is read, and that a missing file is ignored.
func TestRate(t *testing.T) {
	for size, want := range map[int]error{ReadBytes - 1: ErrEmpty, ReadBytes: nil} {
		path := filepath.Join(t.TempDir(), "table")
		if err := os.WriteFile(path, make([]byte, size), 0o600); err != nil {
			t.Fatal(err)
		}
		rate, err := Rate([]string{path + ".gone", path}, 4, time.Millisecond)
		if errors.Is(err, errors.ErrUnsupported) {
			t.Skip(err)
		}
		if !errors.Is(err, want) || (rate > 0) != (want == nil) {
			t.Errorf("%d bytes: %d reads a second, %v", size, rate, err)
		}
	}
}
