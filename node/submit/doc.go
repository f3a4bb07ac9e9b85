// Package submit submits signed transactions to the network and reports their outcome to the
// callers that are waiting.
//
//	signed elsewhere ----------> Submitter --> app.Offer --> mempool --> a block
//	rows, statements --> Gateway --'  ^                                     |
//	                                  '---------- Hub <-- app.Commit <------'
//
// A [Submitter] passes a signed transaction to the mempool. It returns the transaction's result
// when a block decides it, or a rejection when it expires. Waiters are woken by commits and never
// poll.
//
// Both a Submitter and a Gateway first pass a write through admission control, which lets it wait
// or refuses it while the network is behind; see docs/design/load.md.
//
// A [Hub] receives each committed block, wakes the waiters, and retains recent blocks for
// everything that follows the chain.
//
// A [Gateway] signs with the node's gateway key for sessions that have no key of their own. It uses
// group commit: rows that sessions of one role insert into a stream concurrently share a
// transaction, and several transactions per lane are in flight. Concurrent single statements
// share transactions too, as groups. If a shared transaction is rejected, its writes are retried
// one by one. If a transaction expires, it is signed again. A session therefore sees only the
// outcome of its own rows, within a time limit.
//
// A transaction ID encodes the range of blocks that can contain the transaction. A Gateway can
// therefore find the status of a transaction that any node signed by searching the results of those
// blocks, and needs no index on disk.
//
// Batching, cancellation and transaction IDs are shared with the light node; see node/writepath.
//
// The package does not interpret SQL. It reads the replicated state only for lane positions, limits
// and the keys of gateways.
package submit
