package spool

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// datasync makes a file's data durable.
func datasync(f *os.File) error { return unix.Fdatasync(int(f.Fd())) }

// allocate preallocates a file to the given size.
func allocate(f *os.File, size int64) error {
	err := unix.Fallocate(int(f.Fd()), 0, 0, size)
	if errors.Is(err, unix.EOPNOTSUPP) || errors.Is(err, unix.ENOSYS) {
		return f.Truncate(size)
	}
	return err
}

// space returns the free and total bytes of the file system that contains dir.
func space(dir string) (free, total int64) {
	var st unix.Statfs_t
	if unix.Statfs(dir, &st) != nil {
		return 0, 0
	}
	return int64(st.Bavail) * int64(st.Bsize), int64(st.Blocks) * int64(st.Bsize)
}
