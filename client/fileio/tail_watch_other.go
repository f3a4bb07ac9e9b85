//go:build !linux

package fileio

// events do not exist here: files are looked at.
type events struct{}

func (*events) open(func()) bool { return false }
func (*events) add(string) bool  { return false }
func (*events) close() error     { return nil }
