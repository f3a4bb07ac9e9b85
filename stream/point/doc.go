// Package point answers a query of one row without a circuit.
//
//	plan ─► the key that its filter fixes ─► the stored row, if there is one ──┬─► its columns
//	     └► in a stream, an integer ─► the few pieces whose ranges have that ──┘
//
// What it must never do: give another answer than the circuit; be asked by a block.
package point
