// Package deparse reconstructs the SQL of view queries and function bodies as PostgreSQL's clients
// expect it.
//
// The catalog stores a definition as it was written, together with the objects that its names were
// bound to (catalog.Binding). For views from protocol versions 1 and 2, the bindings are inferred
// from the plan. This package substitutes the current names into that text, so that it has the same
// meaning when it is run again, for example from a dump.
//
// Columns are first renamed in place, using a simple model of name scopes. The result is bound and
// its plan is compared with that of the original text. If they differ, each changed relation is
// instead shadowed by a WITH query that exposes its former columns, which does not depend on the
// model. A relation with FOR SYSTEM_TIME gets an alias with those columns.
//
// Text that does not parse is returned unchanged.
package deparse
