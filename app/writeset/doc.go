// Package writeset is agreed state as the operations of a transaction have it so far.
//
//	Base (a block in progress, or a version that sessions read)
//	  └─ overlays of units, definitions ── operations see and change them ──> applied, or undone
//
// Blocks run the operations of signed bodies over it; sessions run the statements of a transaction
// block over it before they are signed. Both go through app/dml and app/ddl, so a program is
// shown what validators will find, unless somebody else comes first.
//
// What it must never do: change what it stands on. Only whoever applies a transaction does.
//
// Invariant: State.Undo to a mark leaves every overlay and every definition as it was there.
package writeset
