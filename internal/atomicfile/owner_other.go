//go:build !unix

package atomicfile

import "os"

func chownToDirOwner(*os.Write, string) error { return nil }
