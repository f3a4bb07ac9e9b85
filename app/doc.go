// Package app is the ABCI state machine: what CometBFT asks, one file per call (info, init_chain,
// check_tx, prepare_proposal, process_proposal, finalize_block, commit; snapshots and join for
// state sync), and what the node asks beside it.
//
// It and the rooms below it open both doors, the engine's and the ledger's, and turn ordered
// transactions into agreed state:
//
//	raw tx -> decode, verify (app/tx) -> judge, apply (app/execute) -> app hash -> Commit publishes
//	                                              |                                    |
//	                                     agreed state (app/replicated)  <-- readers: Snapshot
//
// Two rules hold in all of them:
//
//   - FinalizeBlock is a pure function of the committed state and the block. Nothing here reads a
//     clock, an environment or a map's order; CheckTx and the pool may differ between nodes, and
//     nothing agreed depends on them.
//   - Commit publishes and acknowledges without syncing anything (docs/design/storage.md).
//
// aliases.go re-exports the names from subpackages that callers need.
package app
