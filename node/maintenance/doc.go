// Package maintenance implements the offline commands that operate on the home of a stopped node,
// or on a frozen copy of a running one. They check, compare, prune, roll back and repair its
// stores, and replay its blocks. It also implements the checks of weir doctor.
//
//	data/weir.db        the ledger           Check, Differ, Rollback, Audit, Prune
//	data/blockstore.db  CometBFT's blocks    Rollback, Audit, Prune, Block
//	data/state.db       CometBFT's state     Rollback, Prune, Block
//
// Opening a store takes its lock. A command therefore fails on a running node, and a node cannot
// start while a command is running.
//
// The package must never write to a store that it only needs to read, nor modify a validator's key.
package maintenance
