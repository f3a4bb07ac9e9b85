// Package texts implements the SQL functions for text and bytea: searching, LIKE, regular
// expressions, formatting, encodings and digests. Their results and errors follow PostgreSQL 15.
//
// Case mappings and character classes never depend on the machine's locale. The base functions use
// those of ASCII, and their Unicode variants use the tables of package ctype.
package texts
