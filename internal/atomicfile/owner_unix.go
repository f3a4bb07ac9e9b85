//go:build unix

package atomicfile

import (
	"os"
	"syscall"
)

// chownToDirOwner assigns a file to the owner of its directory, if the process runs as root.
func chownToDirOwner(f *os.File, folder string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	info, err := os.Stat(folder)
	if err != nil {
		return err
	}
	of, ok := info.Sys().(*syscall.Stat_t)
	if !ok || of.Uid == 0 {
		return nil
	}
	return f.Chown(int(of.Uid), int(of.Gid))
}
