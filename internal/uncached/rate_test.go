package uncached

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// TestRate: a file is read if it has the length of a read, and one that is gone does no harm.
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
