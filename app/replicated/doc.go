// Package replicated is the state on which all nodes agree, as blocks and readers see it: the
// ledger's trees and logs, and beside them, in memory, what follows from them (catalog, circuits of
// views, watermarks, segments of logs).
//
//	ledger's checkpoint ── Restore ──> State ── changed by app/execute, block by block
//	                                     └ Snapshot: what readers get after each
//
// An Overlay is one keyspace while a block changes it. Blocks take back with it what a refused
// transaction wrote.
//
// What it must never do: decide what a transaction may do, or whether it applies; change a Snapshot
// that was given out.
//
// Invariant: State follows from the ledger alone, so that a node that restarts has the same one.
package replicated
