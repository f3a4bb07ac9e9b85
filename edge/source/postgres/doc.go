// Package postgres implements the postgres: source, which replicates tables of a running PostgreSQL
// database into a network by logical replication (change data capture).
//
// The source finds the tables on both sides, copies each from a snapshot, and then streams the
// changes from a replication slot. It batches complete PostgreSQL transactions into Weir
// transactions, and stops at one that is too large, unless the option split allows parts.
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
// # Comparing again
//
// Logical replication does not carry every change of a table's rows. It omits rewrites, partitions
// that are attached, detached or truncated, and everything that happens while a table is not
// published. All of these change the table's layout, a fingerprint of its catalog entries that is
// stored in its position. The source checks the layout at the start, before every write and
// periodically.
//
// There is one remedy for a changed layout, an interrupted copy, and a change that cannot be
// applied: the table is read from a new snapshot, merged with the network's table in key order, and
// only the differences are written. A value that the network cannot store therefore blocks the
// source only for as long as the database contains it.
//
// # Replica identity
//
// The source must never publish a table on which PostgreSQL would then refuse UPDATE and DELETE.
// That happens if the table or one of its partitions has no usable replica identity. It must not
// wait for a lock on one connection while it holds one on another, because PostgreSQL cannot detect
// that deadlock. The periodic checks therefore read only catalog tables.
package postgres
