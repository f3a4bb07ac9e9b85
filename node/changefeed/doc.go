// Package changefeed gives the changes of relations out of a node's ledger: it implements
// subscribe.Source.
//
//	ledger: what each block did ─> tables, views: trees ──.    a piece of at most 64 KiB of rows
//	                               streams: logs ─────────┴─> query ─> subscribe.Feed ─> a reader
//	hub of committed blocks ─────> watch: who waits for a relation that has changed?
//
// A feed is a place: a height, and a key or a row in the block above it. Nothing is kept ready for
// a reader, so a slow one costs no more than a fast one, and holds back neither blocks nor pruning.
// Near the tip a step compares two versions that are in memory. Readers that are further behind
// walk over the stored changes of blocks; WalksMax of them do so at a time, and those that stand at
// one place share a walk.
//
// The query is evaluated over batches of changes by the engine's own operators, so a feed shows
// what SELECT shows. It keeps the columns that it began with.
//
// What it must never do: change the ledger; make a block wait; poll.
//
// Invariant: the rows as of a height and the changes of the blocks above it, up to any other one,
// add up to the rows as of that one.
package changefeed
