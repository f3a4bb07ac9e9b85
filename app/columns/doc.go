// Package columns keeps decoded columns of rows that never change, for the queries of a node.
//
//	batches of a stream, a subtree of a table ── decoded once ──> Cache ──> what a query needs
//
// A piece of a table is named by a hash of what it holds, one of a stream by its place, which no
// other rows ever take. So nothing is invalidated: rows that have changed have another name, and
// what nobody asks for leaves. Only columns that queries have needed are kept, each with its least
// and greatest integer, by which a query passes over whole pieces.
//
// What it must never do: change an answer; be asked by a block. Nothing here is agreed state.
package columns
