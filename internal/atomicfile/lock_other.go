//go:build !unix

package atomicfile

// Lock does nothing where folders cannot be locked.
func Lock(string) (unlock func(), err error) { return func() {}, nil }
