// Package ctype has the simple case mappings and the character classes of Unicode, as the locale
// C.UTF-8 of the GNU C library defines them. A PostgreSQL database with that locale uses the same.
//
// Replicas must agree, so the tables are part of this repository and of the protocol version. The
// standard library's package unicode changes with the toolchain and must never be used instead.
// The Unicode version is in Version; gen makes ctype.bin. Stored plans depend on the tables, so a
// later version needs a second table and new function names.
package ctype
