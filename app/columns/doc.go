// Package columns keeps decoded columns of rows that never change, for the queries of a node.
//
//	a batch of a stream, a subtree of a table ── decoded once ──> Cache ──> what a query needs
//
// A piece is named by a hash of what it holds, so nothing is ever invalidated: rows that have
// changed have another name, and what nobody asks for leaves. Only columns that queries have needed
// are kept.
//
// What it must never do: change an answer; be asked by a block. Nothing here is agreed state.
package columns
