package provision

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"weir/internal/atomicfile"
)

// CopyFiles copies a directory tree into a home, readable only by its owner. It follows symbolic
// links, of which a mounted Kubernetes Secret consists.
func CopyFiles(home, from string) error {
	if _, err := os.Stat(filepath.Join(from, "data")); err == nil {
		return fmt.Errorf("%s contains data, which would overwrite the node's state: remove it", from)
	}
	return copyTree(home, from)
}

func copyTree(to, from string) error {
	info, err := os.Stat(from)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		text, err := os.ReadFile(from)
		if err != nil {
			return err
		}
		return atomicfile.Write(to, text)
	}
	entries, err := os.ReadDir(from)
	if err = errors.Join(err, os.MkdirAll(to, 0o700)); err != nil {
		return err
	}
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), "..") { // the kubelet's versions of the directory
			continue
		}
		if err := copyTree(filepath.Join(to, e.Name()), filepath.Join(from, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

// Protect makes the keys and credentials of a home private again. A pod's fsGroup makes them
// accessible to the group, and a node refuses such files.
func Protect(home string) error {
	for _, pattern := range []string{"config/*", "keys/*", "data/*.json", "token"} {
		names, _ := fs.Glob(os.DirFS(home), pattern) // the patterns are valid
		for _, name := range names {
			file := filepath.Join(home, name)
			info, err := os.Lstat(file)
			if err == nil && info.Mode().IsRegular() && info.Mode()&0o077 != 0 {
				err = os.Chmod(file, info.Mode()&0o700)
			}
			if err != nil {
				return fmt.Errorf("%w: the home must belong to user %d", err, os.Getuid())
			}
		}
	}
	return nil
}
