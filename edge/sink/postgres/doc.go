// Package postgres implements the sink that keeps a PostgreSQL table equal to a relation. Its
// address has this form:
//
//	postgres://user@host/db?table=usage
//
// Each transaction locks the sink's row in weir_position, applies the changes and updates the
// position. The row is locked before anything is read or written, so two processes can never write
// as the same sink: the second one finds an unexpected position and stops. Deletions and upserts
// identify rows by the relation's key.
//
// The changes of a block are applied in one statement, in an order that suits the unique indexes
// that the table has. Rows that exchange unique values are deleted and inserted again if nothing
// depends on them, and otherwise get temporary values first.
//
// The table always reflects a complete block, unless the option rows limits the size of a
// transaction.
package postgres
