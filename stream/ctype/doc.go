// Package ctype provides Unicode's simple case mappings and character classes as defined by the
// C.UTF-8 locale of the GNU C library. They match those of a PostgreSQL database with that locale.
//
// Replicas must agree on them, so the tables are checked in and are part of the protocol version.
// The standard library's package unicode changes with the toolchain and must never be used in their
// place. The command in gen generates ctype.bin for the Unicode version given by Version. Stored
// plans depend on the tables, so supporting a later Unicode version requires a second table and new
// function names.
package ctype
