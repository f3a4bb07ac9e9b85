//go:build !unix

package atomicfile

import "os"

func chownToDirOwner(*os.File, string) error { return nil }
