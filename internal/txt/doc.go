// Package txt has the functions of fmt, strconv and strings whose results depend on the Unicode
// tables, fixed at Unicode 15.0.
//
// The standard library's tables change with the toolchain. Routines can store error messages, so a
// character that one validator quotes as an escape and another as itself would fork the network.
// Replicated code therefore uses this package, as weirvet enforces. Releases up to 0.3.0 were built
// with Unicode 15.0, and their blocks must replay, so the version must never change. The SQL
// functions have their own tables, in stream/ctype.
package txt
