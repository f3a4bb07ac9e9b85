package load

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestAPipeIsReadToItsEnd checks that a pipe is copied to a temporary file, which is removed
// afterwards, and that Ctrl-C interrupts a load that is waiting for input.
func TestAPipeIsReadToItsEnd(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	in, err := open(t.Context(), Stdin, strings.NewReader("n\n1\n"))
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		all, err := io.ReadAll(io.NewSectionReader(in, 0, 1<<20))
		if err != nil || string(all) != "n\n1\n" {
			t.Errorf("%q, %v", all, err)
		}
	}
	if err := in.Close(); err != nil {
		t.Error(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	waiting, end := io.Pipe()
	defer end.Close()
	if _, err := open(ctx, Stdin, waiting); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a reader that waits: %v", err)
	}
	if left, err := filepath.Glob(filepath.Join(dir, "*")); len(left) > 0 || err != nil {
		t.Errorf("copies are left: %v, %v", left, err)
	}
	if _, err := open(t.Context(), dir, nil); err == nil {
		t.Error("a folder passes for a file")
	}
	if _, err := open(t.Context(), filepath.Join(dir, "none"), nil); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a file that is not there: %v", err)
	}
}
