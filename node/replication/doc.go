// Package replication implements PostgreSQL's logical replication with the pgoutput plugin, for
// clients such as postgres (npm), Debezium, pg_recvlogical and PostgreSQL subscriptions.
//
//	CREATE PUBLICATION ──> Store <── CREATE_REPLICATION_SLOT, confirmed positions
//	                         │
//	subscribe.Source ── changefeeds ── merged by height ── pgoutput ──> START_REPLICATION
//
// Each block is sent as one transaction. An LSN consists of the block's height and the number of a
// message within the block. The numbering is deterministic, and no two changes share an LSN.
// Relations are published with the definition that they have after each block. A relation that a
// block creates or rebuilds is sent in full.
//
// A subscriber checks its unique constraints after each row, so the changes of a relation in a
// block are sent as deletes, updates in the order of package applyorder, and inserts.
//
// Publications and slots are local to a node, which keeps them in one file (Store). A slot only
// records the position from which to resume.
//
// The package must never delay blocks or pruning for a slot, buffer later blocks for a slow client,
// or send data that the role may not read.
package replication
