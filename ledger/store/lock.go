package store

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/cockroachdb/pebble/vfs"
	"github.com/syndtr/goleveldb/leveldb/storage"
)

// Lock makes a file and holds it until it is closed; the end of the process closes it too. It is
// how stores are held.
//
// Errors: one that IsLocked knows when somebody holds it.
func Lock(path string) (io.Closer, error) {
	l, err := vfs.Default.Lock(path)
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	return l, nil
}

// IsLocked tells whether something, a store of CometBFT too, could not be opened because somebody
// holds it.
func IsLocked(err error) bool {
	return err != nil && (errors.Is(err, syscall.EAGAIN) || errors.Is(err, syscall.EACCES) ||
		strings.Contains(err.Error(), "lock held by current process"))
}

// lockName is the file in a store's directory that its backend locks.
const lockName = "LOCK"

// CheckUnlocked verifies that no process has the store in dir/name.db open. It reads no data, so it
// works on a damaged store too.
//
// Errors: one that IsLocked recognises if the store is open.
func CheckUnlocked(name, dir string) error {
	path := filepath.Join(dir, name+".db")
	backend, err := identify(vfs.Default, path)
	if err != nil {
		return err
	}
	var lock io.Closer
	if backend == BackendGoLevelDB { // it locks with flock, which Pebble's fcntl lock does not see
		lock, err = storage.OpenFile(path, false)
	} else {
		lock, err = Lock(filepath.Join(path, lockName))
	}
	if err != nil {
		return err
	}
	return lock.Close()
}
