//go:build !unix

package sink

import "os"

// lockFile does nothing on systems without flock.
func lockFile(*os.File) error { return nil }

// SyncFolder does nothing on systems where directories are not synced explicitly.
func SyncFolder(string) error { return nil }
