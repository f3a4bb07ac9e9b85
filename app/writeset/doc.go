// Package writeset is the context in which the statements of transactions run: the changes that
// they have made so far, on top of the replicated state, and everything that must see those.
//
// A [State] layers an overlay for each unit, and a staged catalog, over a read-only [Base], so
// operations read their own writes. Binding, the cache of plans and the checks of privileges belong
// here because a statement can change the catalog and the grants for the next one.
//
//	state.go, definitions.go, savepoint.go     overlays, the staged catalog, and their undoing
//	screen.go, staging.go                      hiding stored data, and diverting writes
//	bind.go, plan_cache.go, prices.go          binding, and what it is charged
//	program.go, rights_cache.go                row programs, and privileges that have been checked
//	query.go, point.go, evaluate.go            queries that see the changes
//	privileges.go, policies.go, roles.go       the rights of the signer
//	code.go, confinement.go                    the rights of routines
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
