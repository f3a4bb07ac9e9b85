//go:build linux || darwin

package subscriber

import (
	"fmt"
	"io/fs"
	"syscall"
)

// fileID identifies a file by device and inode, independently of its name. It returns "" if those
// are unavailable.
func fileID(info fs.FileInfo) string {
	st, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return ""
	}
	return fmt.Sprintf("%d:%d", st.Dev, st.Ino)
}
