// Package largebench measures a view whose state is larger than the memory that it gets: an
// application with its ledger on disk, without consensus and without connections.
//
//	orders, payments ──► the same blocks ─┬─► a node with a budget ──► restart
//	                                      └─► its twin with all state in memory
//
// The two execute each block one after the other, so their times suffer from the same neighbours,
// and must give the same app hash. The operating system may have the store's files in its cache,
// unless Config.Uncached takes them out.
package largebench
