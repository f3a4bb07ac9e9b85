// Package scope implements name resolution, type inference and coercion for the binder.
//
// Binder holds the state of binding one statement. It is the bottom layer of the binder: each of
// the packages above it (unnest, expression, call, from, query, ddl, dml, alter, govern and bind)
// embeds the Binder of the layer below and adds the constructs that it binds.
//
// A Scope lists the columns and FROM items that are visible to an expression. A Scalar is a bound
// expression, which may be an untyped literal or parameter until its context coerces it to a type.
// An OuterRef describes an outer reference of a correlated subquery, or the result of a subquery.
// Name lookup, overload resolution, casts and SQLSTATEs follow PostgreSQL.
//
// This package binds neither queries nor clauses, and must never modify anything but the Binder.
package scope
