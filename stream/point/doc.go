// Package point answers a query of one row by its key, without a circuit.
//
//	plan ─► the key that its filter fixes ─► the stored row, if there is one ─► its columns
//
// What it must never do: give another answer than the circuit; be asked by a block.
package point
