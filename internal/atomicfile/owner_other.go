//go:build !unix

package atomicfile

import "os"

func give(*os.File, string) error { return nil }
