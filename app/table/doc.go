// Package table writes the rows of one table. A [Writer] validates each new row against the
// columns, the primary key and the CHECK constraints, writes it to the table's overlay, and
// maintains the table's history if it has one. It collects the delta for views ([Writer.Deltas])
// and the RETURNING rows for the client.
//
// [ResultDigest] hashes the result of a statement for conflict detection; package optimistic
// explains the scheme.
//
// The package must never check privileges, read another table or access the block. A statement that
// is rejected midway leaves its writes in the overlay, and the overlay's owner must roll them back.
package table
