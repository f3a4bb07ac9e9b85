//go:build unix

package atomicfile

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// A file is replaced atomically and is private to its owner. No temporary file remains, even after
// a failure.
func TestFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "one")
	for _, text := range []string{"a longer text", "short"} {
		if err := Write(path, []byte(text)); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(path)
		if b, _ := os.ReadFile(path); err != nil || string(b) != text || info.Mode() != 0o600 {
			t.Errorf("%q, %v, %v", b, info.Mode(), err)
		}
	}
	if err := os.Mkdir(filepath.Join(dir, "two"), 0o700); err != nil {
		t.Fatal(err)
	}
	if Write(filepath.Join(dir, "two"), nil) == nil ||
		Write(filepath.Join(dir, "no", "1"), nil) == nil {
		t.Error("a folder is replaced by a file, or a file has no folder")
	}
	if left, _ := os.ReadDir(dir); len(left) != 2 {
		t.Errorf("%v", left)
	}
}

// A service can read the files that root writes into its home, as with sudo weir passwd.
func TestOwner(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root gives files away")
	}
	const nobody = 65534
	dir := t.TempDir()
	if err := os.Chown(dir, nobody, nobody); err != nil {
		t.Skip("this system does not let root give a folder away: ", err)
	}
	path := filepath.Join(dir, "one")
	if err := Write(path, []byte("text")); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if of := info.Sys().(*syscall.Stat_t); of.Uid != nobody || of.Gid != nobody {
		t.Errorf("it belongs to %d:%d", of.Uid, of.Gid)
	}
}
