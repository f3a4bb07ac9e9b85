// Package postgres implements the postgres: source, which replicates tables of a running PostgreSQL
// database into a network by logical replication (change data capture).
//
// The source finds the tables on both sides, copies each from a snapshot, and then streams the
// changes from a replication slot. It batches complete PostgreSQL transactions into Weir
// transactions, and splits only those that are too large for one.
//
// # Positions
//
// Each table has its own position, which is stored in the Weir transaction that changes the table.
// It consists of the end LSN of the last applied PostgreSQL transaction, and the number of changes
// already applied from the next one. Changes that the server sends again are recognised by position
// and skipped. This also lets a table join later: its snapshot is newer than the slot, and changes
// up to the snapshot are skipped.
//
// Only one Weir transaction is in flight at a time. The next one may involve other tables, and thus
// other lanes, so nothing else would keep the two in order. A killed process may also leave one in
// flight. Its first PostgreSQL transaction is the first one that the new process reads again, so
// the two share a lane, which accepts only one of them.
//
// An interrupted copy restarts from a newer snapshot. Both sides are then read in key order and
// merged, and only the differences are written.
//
// # Replica identity
//
// The source must never publish a table on which PostgreSQL would then refuse UPDATE and DELETE.
// That happens if the table or one of its partitions has no usable replica identity.
package postgres
