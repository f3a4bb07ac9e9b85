// Package uncached reads files past the cache of the operating system, to measure a disk and what
// depends on it. It works on Linux; elsewhere its functions return errors.ErrUnsupported. It never
// changes a file.
package uncached
