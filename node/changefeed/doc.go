// Package changefeed reads the changes of relations from a node's ledger. It implements
// subscribe.Source.
//
//	ledger ─┬─> trees of tables and views ─┬─> chunk of at most 64 KiB ─> query ─> subscriber
//	        └─> logs of streams ───────────┘
//	committed blocks ─> watcher: wakes the subscribers whose relation has changed
//
// The only state of a changefeed is its position: a height, and a key or an offset within the next
// block. Nothing is buffered for a subscriber, so a slow one costs no more than a fast one and
// delays neither blocks nor pruning. Near the newest block, a changefeed compares two versions that
// are in memory. Subscribers that are further behind replay the stored changes of blocks with a
// ledger.Walk. At most MaxWalks walks exist at a time, and subscribers at the same position share
// one.
//
// The engine's operators evaluate the query over batches of changes, so a changefeed returns the
// same values as SELECT. Its columns are fixed when it is opened; subscribe.Columns finds them in
// later definitions.
//
// The package must never modify the ledger, delay a block, or poll.
//
// Invariant: for any heights a < b at which the relation is readable, the rows as of a plus the
// changes of the blocks after a up to b equal the rows as of b.
package changefeed
