package uncached

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// open opens a file for direct I/O.
func open(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|unix.O_DIRECT, 0)
	if errors.Is(err, unix.EINVAL) { // the file system does not support O_DIRECT
		err = errors.ErrUnsupported
	}
	return f, err
}

// Forget drops the clean pages of a file from the page cache.
func Forget(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED), f.Close())
}
