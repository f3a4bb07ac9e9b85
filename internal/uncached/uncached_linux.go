package uncached

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// open opens a file for reads that neither use the cache nor disturb it.
func open(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|unix.O_DIRECT, 0)
	if errors.Is(err, unix.EINVAL) { // the file system has no such reads
		err = errors.ErrUnsupported
	}
	return f, err
}

// Forget takes a file out of the cache, as far as it is on the disk.
func Forget(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED), f.Close())
}
