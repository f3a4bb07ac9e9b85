//go:build !linux

package fileio

// events is a stub for systems without inotify, where files are polled.
type events struct{}

func (*events) open(func()) bool { return false }
func (*events) add(string) bool  { return false }
func (*events) close() error     { return nil }
