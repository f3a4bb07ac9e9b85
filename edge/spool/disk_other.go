//go:build !linux

package spool

import "os"

func datasync(f *os.File) error { return f.Sync() }

func allocate(f *os.File, size int64) error { return f.Truncate(size) }

// space returns zeros, which mean that the disk space is unknown.
func space(string) (free, total int64) { return 0, 0 }
