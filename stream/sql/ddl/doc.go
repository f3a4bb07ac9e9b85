// Package ddl binds the statements that create and drop streams, tables, materialized views,
// indexes and functions. It also binds ERASE for streams, and the forms of ALTER for streams and
// materialized views. Package alter builds on it for the remaining forms of ALTER.
//
// A bound statement contains the catalog.Relation, or other definition, that executing it would
// store. This package only reads the catalog and must never modify it.
package ddl
