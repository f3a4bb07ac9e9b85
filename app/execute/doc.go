// Package execute executes a block. It validates the transactions in order, applies each one
// atomically, maintains the views and computes the app hash.
//
//	transaction ─> privileges, lanes ─> check each operation ─> apply all, or none
//	                                                                  │
//	        ledger <── net changes per relation <── engine.Step <── segment of deltas
//
// The inputs are the replicated state (package replicated) and transactions whose signatures have
// been verified. The outputs are the next version of the ledger and the result of each transaction.
// docs/spec/blocks.md specifies the phases of a [Block]. Its blockExecutor (deliver.go) runs the
// transactions, and its blockMaintenance (maintenance.go) everything before and after them.
//
// Each kind of operation has a file op_*.go. Its check function writes only to the write set and
// returns an effect, which is applied once the entire transaction has been accepted. Packages dml
// and ddl execute SQL statements. Conflict detection for optimistic transactions is in
// op_statement.go.
//
// A rejected transaction changes nothing except its rejection record and the sequences that it
// advanced. Applying an accepted transaction cannot fail. A panic there is a broken invariant,
// after which the caller must abort the block and rewind the state.
//
// The package must never depend on CometBFT, or read a clock or any other node-local input, except
// to decide whether to keep result rows for a waiting client.
package execute
