// Package python runs the tests of the Python package in this directory. It has no other Go code;
// the Go side of that package is light/sidecar.
package python
