// Package alter binds the statements that change existing definitions: ALTER of tables, views,
// indexes and types, in the forms that migration tools use, and COMMENT and TRUNCATE. It also binds
// CREATE VIEW, CREATE TABLE AS, and CREATE and DROP TYPE.
//
// A bound ALTER contains the new definition, the objects that are dropped with the change, and the
// expressions that rewrite existing rows.
//
// Column indexes never change. A dropped column is hidden and remains in the stored rows.
//
// Every object that depends on a relation is either compatible with the new definition or dropped
// with the change. Otherwise the statement is rejected with 2BP01. This package must never modify
// the catalog.
package alter
