// Package atomicfile replaces files atomically, by writing a temporary file and renaming it. A
// reader sees either the old or the new contents, never a mixture, even after a crash.
// WriteSector and ReadSector give the same guarantee for a short file, without renaming.
//
// The files have mode 0600, because callers store secrets in them. When running as root, the
// package assigns them to the owner of the directory, so that a service running as that user can
// read them.
package atomicfile
