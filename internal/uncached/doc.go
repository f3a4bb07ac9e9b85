// Package uncached reads files with direct I/O, bypassing the page cache of the operating system,
// to benchmark disks. It works only on Linux; elsewhere its functions return errors.ErrUnsupported.
// It must never modify a file.
package uncached
