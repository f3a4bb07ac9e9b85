// Package execute runs a block: it judges one transaction after the other, applies each whole or
// not at all, and gives the app hash.
//
//	body -> rights, lanes -> check every operation -> apply them all, or none
//	                                                    |
//	             segment of deltas --> engine.Step --> one net batch per relation --> ledger
//
// There is a file for each kind of operation (op_append, op_change, op_statement, op_govern), one
// for the statements that change rows (dml.go), and those of definitions start in ddl.go.
//
// In go the agreed state (app/replicated) and verified transactions; out come the next version of
// the ledger and what became of each transaction.
//
// What it must never do: know CometBFT; read a clock, or anything else that is one node's own, but
// to keep rows for a client that waits.
//
// Invariants: a rejection changes nothing but the memory of the refused body; applying what was
// accepted cannot fail, so what goes wrong there is a broken invariant, after which the caller must
// abort the block and rewind the state.
package execute
