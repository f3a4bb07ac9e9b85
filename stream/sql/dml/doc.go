// Package dml binds INSERT, UPDATE, DELETE, MERGE and COPY, as well as SET CONSTRAINTS and ERASE
// for tables.
//
// A bound INSERT contains the query that produces its rows. An UPDATE or DELETE with joins or
// subqueries is bound to a query that returns the affected rows together with their new values.
package dml
