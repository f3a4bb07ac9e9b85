// Package migrate compares a folder of SQL with a network, plans the statements that make them
// equal, and previews what a change does to the rows.
//
//	files --- bind (folder.go) --> catalog -- describe --> desired model -+
//	fork ---- trial transaction -> catalog -- describe --> current model -+- diff --> statements
//	               ^----------------------------------------------------------------------+
//
// A model lists objects as SQL, divided into the parts that a statement can change alone. The
// planner iterates to a fixed point: it tries the statements of the difference with the validators'
// own code on a private fork of the state, and compares again. So it needs no rules of its own for
// the order of statements, for privileges or for approvals, and a plan is known to leave no
// difference. A preview commits such a transaction to the fork, lets the backfills finish, and
// compares the rows (preview.go). A member from whom rows are hidden gets one that is computed
// without them (preview_own_rows.go).
//
// A function, enum or domain that cannot change in place is renamed to NAME_replaced, its users are
// moved to a new one, and it is dropped. A sequence that replaces another, as when a serial column
// becomes an identity, gets the position that the old one has when the plan runs. The order of a
// table's columns is not compared, since a new one always comes last.
//
// After a protocol upgrade, the same descriptions and trials tell which views a correction changes,
// and which of them can be replaced without loss (outdated*.go).
//
// The package must never change the replicated state, guess a rename, or reveal anything about rows
// that the caller cannot read today.
package migrate
