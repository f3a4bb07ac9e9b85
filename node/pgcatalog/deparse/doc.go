// Package deparse writes definitions of the catalog as PostgreSQL's clients expect them: the query
// of a view, and the body of a function.
//
// The catalog keeps a text as it was written, with the bindings of its names (catalog.Binding); for
// views of protocol versions 1 and 2 they are inferred from the plan. What the package returns is
// that text with the names of today, so that it means the same if it is run again, as a dump is.
//
// Columns are renamed in place by a simple model of scopes. The result is bound and compared with
// the plan of the original text. If they differ, each changed relation is instead shadowed by a
// WITH query that has its former columns, which needs no model.
//
// A text that does not parse stays as it is.
package deparse
