// Package state declares how the engine reads and writes what outlives a step, and has the
// in-memory form that tests and ad hoc queries use.
//
// Two kinds of state (docs/design/storage.md says why):
//
//   - Relations (tables, views): one ordered keyspace each. The engine probes them with sorted
//     keys, scans ranges, and hands out one sorted net batch per relation and step. The ledger's
//     Merkle trees satisfy the interface; so does Mem.
//   - Operator state: sorted runs, owned by the operators; it leaves this process only as
//     canonical sorted entries at a checkpoint: all of them, or the net difference of two
//     versions. Memory layout is never hashed.
//
// Operator state that a checkpoint contains can be evicted from memory, and is reloaded from a
// Store when it is next read (reload.go). The buffer pool chooses the chunks to evict with the
// CLOCK algorithm (buffer_pool.go, tally.go). Outside this package, eviction affects only timing
// and Usage. What a step is charged for its seeks depends on the entries alone (extents.go).
//
// There is no per-key Get on either: batches of sorted keys are merged, not looked up.
package state
