//go:build !unix

package spool

// lock does nothing on these systems. A second gateway is detected only when it uses the same port
// or producer.
func lock(string) (release func(), err error) { return func() {}, nil }
