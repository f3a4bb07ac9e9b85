package spill

import (
	"errors"
	"os"
	"strings"
	"testing"

	"weir/stream/value"
)

func TestFilesShareTheLimitAndFreeItWhenClosed(t *testing.T) {
	const limit = 1 << 20
	d := &Dir{Path: t.TempDir(), Limit: limit}
	var files [2]*File
	for i := range files {
		var err error
		if files[i], err = d.Create(); err != nil {
			t.Fatal(err)
		}
		if _, err := files[i].WriteAt([]byte("x"), limit/2-1); err != nil {
			t.Fatal("up to the limit:", err)
		}
	}
	_, err := files[0].WriteAt([]byte("y"), limit/2)
	if e, ok := errors.AsType[*value.Error](err); !ok || e.SQLState != "53400" ||
		!strings.Contains(e.Msg, "1 MiB") || !strings.Contains(e.Msg, "spill_mib") {
		t.Fatal("one byte beyond the limit:", err)
	}
	got := make([]byte, 1)
	if _, err := files[0].ReadAt(got, limit/2-1); err != nil || string(got) != "x" {
		t.Fatalf("read %q, %v", got, err)
	}
	if err := errors.Join(files[0].Close(), files[1].Close()); err != nil {
		t.Fatal(err)
	}
	if left, _ := os.ReadDir(d.Path); len(left) > 0 || d.Used() != 0 {
		t.Errorf("%d files and %d bytes are left", len(left), d.Used())
	}
}
