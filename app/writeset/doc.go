// Package writeset holds the changes that transactions have made so far, on top of the replicated
// state.
//
// A [State] layers an overlay for each unit, and a staged catalog, over a read-only [Base].
// Operations read their own writes through it. It also provides what statements need: binding,
// queries, privilege checks, sequences, savepoints and work budgets.
//
// Block execution uses a State whose Base is the block in progress. A session uses one whose Base
// is a read snapshot, to run a transaction before it is signed. Both execute statements with
// packages dml and ddl, so the client sees the results that validators will compute, unless a
// concurrent transaction interferes. That is the basis of optimistic concurrency control; package
// optimistic explains it, and conflict detection.
//
// [State.Undo] restores every overlay and every definition exactly to a [Mark]. The package must
// never modify its Base; only the code that applies a transaction does.
package writeset
