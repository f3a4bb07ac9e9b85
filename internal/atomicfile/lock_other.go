//go:build !unix

package atomicfile

// Lock does nothing on systems that cannot lock directories.
func Lock(string) (unlock func(), err error) { return func() {}, nil }
