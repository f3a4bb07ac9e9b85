//go:build linux || darwin

package main

import (
	"fmt"
	"io/fs"
	"syscall"
)

// identity names a file whatever it is called; "" if nothing does.
func identity(info fs.FileInfo) string {
	st, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return ""
	}
	return fmt.Sprintf("%d:%d", st.Dev, st.Ino)
}
