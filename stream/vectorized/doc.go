// Package vectorized answers the usual queries over large relations in one pass, without a circuit.
//
//	pieces ─► chunks that fit the caches ─► filters, projections ─► joins with a hashed side ─┐
//	                           totals per group, or the first rows of an order, or all rows ◄─┘
//
// A circuit must be able to take rows back, so it keeps its state encoded and in key order. A sweep
// keeps arrays. It gives only answers in which nothing goes wrong: at a scalar error, near a limit
// of rows, or at keys that were chosen to collide it gives up, and the circuit says what happens.
//
// The one row of a scalar subquery is found first, and is then a constant of the conditions.
//
// What it must never do: give other rows than the circuit; be asked by a block; be imported by the
// engine, which the verifier in the browser links.
package vectorized
