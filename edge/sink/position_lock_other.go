//go:build !unix

package sink

import "os"

// hold does nothing where files cannot be locked.
func hold(*os.File) error { return nil }

// SyncFolder does nothing where folders are not written by hand.
func SyncFolder(string) error { return nil }
