// Package lineage finds the input rows from which rows of materialized views were computed.
//
// Nothing is recorded while views are maintained. As in Cui, Widom and Wiener, "Tracing the Lineage
// of View Data in a Warehousing Environment" (2000), the values of the rows in question become
// conditions, which are pushed down the view's plan to its scans. The rows found there are then
// evaluated upwards by the operators of package oracle, and each result remembers what it was
// computed from:
//
//	row of the view ──► conditions ──► Source.Read ──► rows of the inputs
//	       ▲                                                  │
//	       └────────── must be equal ◄── recomputed ◄─────────┘
//
// Rows of other views among the inputs are traced in turn, all rows of one view together.
//
// A node runs Trace over its state, and a verifier runs it over the rows of a proof file. Both make
// the same reads, so a file that contains the rows that the node has read gives the same result.
//
// Invariant: an operator returns exactly those rows of its output that satisfy the conditions. It
// may drop a condition on the way down, but must never push one that could remove a row from a
// group, a partition or a frame that is asked for. The package must never return a lineage from
// which the stored row was not recomputed.
package lineage
