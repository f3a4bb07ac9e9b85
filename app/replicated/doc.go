// Package replicated holds the replicated state, as block execution and readers see it. It consists
// of the ledger's trees and logs, and the in-memory structures derived from them: the catalog, the
// circuits of views, watermarks and log segments.
//
//	checkpoint ── Restore ──> State ── modified by package execute, block by block
//	                            └──> Snapshot, published to readers after each block
//
// An [Overlay] buffers a block's writes to one unit, and can roll back those of a rejected
// transaction. The package also has the read path of queries, including the column [Cache], and
// integrity checks.
//
// [State] is derived from the ledger alone, so a node that restarts rebuilds an identical one. The
// package must never decide whether a transaction is permitted or applied, or modify a [Snapshot]
// that has been published.
package replicated
