// Package memory keeps the one account of the memory that a node's clients make it use: for
// queries, lineage, proofs, changefeeds, and the ranges that light nodes and exports read.
//
// A request opens an [Account] in the node's [Pool], and reports its total before it allocates. The
// pool refuses what would exceed the limit for one request or for all together.
//
// Those reports are estimates, so the pool also samples the Go runtime. If the process is about to
// exceed its limit, it collects garbage, and as a last resort cancels the largest request. Other
// requests pause at their next report until that one has stopped.
//
// The package must never affect a block, and starts no goroutine.
package memory
