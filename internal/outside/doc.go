// Package outside pins the Go API that releases have exported. Its test files name each function
// with its type, and each type with its fields and methods, so they compile only as long as a
// program written against those releases does. Never edit them to fix the build: a name that moves
// must leave an alias behind.
//
// Files named *_v2_test.go list the names that were added with protocol version 2, and the others
// those of version 1. A later release adds its own files. docs/reference/go-api.md says which of
// the packages are meant for programs.
package outside
