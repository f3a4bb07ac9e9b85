package maintenance

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/node/config"
	"weir/node/home"
)

func TestAssessReads(t *testing.T) {
	for _, c := range []struct {
		rate, mib  int
		stored     int64
		ok, remark bool
	}{
		{ReadsMin, 1, 1<<20 + 1, true, false},
		{ReadsMin - 1, 1, 1<<20 + 1, false, false},
		{ReadsMin - 1, 1, 1 << 20, true, true},
		{ReadsMin - 1, 0, 1 << 40, true, true},
	} {
		text, err := assessReads(c.rate, config.Ledger{StateMiB: c.mib}, c.stored)
		if c.ok != (err == nil) || c.remark != strings.Contains(text, "enough while") {
			t.Errorf("%+v: %q, %v", c, text, err)
		}
	}
}

func TestAssessMemory(t *testing.T) {
	for _, c := range []struct {
		mib       int
		available int64
		want      string
	}{
		{0, 8 << 30, "8192 MiB, of which 2048 for the state of views"},
		{2560, 8 << 30, "of which 2560 for"},
		{2561, 8 << 30, "need up to 8194 MiB"},
		{0, config.Unknown, "no limit"},
		{100, config.Unknown, "unknown; 100 MiB"},
	} {
		text, err := assessMemory(config.Ledger{StateMiB: c.mib, CacheMiB: 1024}, c.available)
		if err != nil {
			text = err.Error()
		}
		if !strings.Contains(text, c.want) {
			t.Errorf("%+v: %s", c, text)
		}
	}
}

// TestExamineReads checks that a home without a store is measured with a temporary file that is
// removed afterwards, and one with a store with its table files.
func TestExamineReads(t *testing.T) {
	dir, c := t.TempDir(), config.Default()
	db := filepath.Join(home.Data(dir), home.StoreName+".db")
	if err := errors.Join(os.MkdirAll(db, 0o700), c.Write(dir)); err != nil {
		t.Fatal(err)
	}
	for _, size := range []int{0, readSample} {
		if err := os.WriteFile(filepath.Join(db, "1.sst"), make([]byte, size), 0o600); err != nil {
			t.Fatal(err)
		}
		text, err := examineReads(dir)
		if strings.HasPrefix(text, "unknown") {
			t.Skip(text)
		}
		left, _ := os.ReadDir(home.Data(dir))
		if err != nil || !strings.Contains(text, "random reads of 32 KiB") || len(left) != 1 {
			t.Errorf("a store of %d bytes: %q, %v; the folder has %v", size, text, err, left)
		}
		t.Log(text)
	}
}
