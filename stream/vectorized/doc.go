// Package vectorized implements the vectorized executor, which evaluates common ad hoc queries over
// large relations in a single pass, without a circuit.
//
// # Execution
//
// Execution is push-based. A scan splits its input into chunks of columns that fit the CPU caches,
// and pushes each chunk through filters, projections and the probe side of hash joins. Selection
// vectors avoid copying rows. A pipeline ends in a hash aggregation, a top-n buffer, or a collector
// of all rows. The single row of a scalar subquery is computed first and then substituted into
// conditions as constants.
//
// This is faster than a circuit because a circuit must support retractions, and therefore stores
// its state encoded and sorted by key. The vectorized executor uses plain arrays.
//
// # Fallback
//
// The executor handles only queries that succeed. It declines on a scalar error, when it approaches
// a row limit, or when keys cause excessive hash collisions. The engine then runs the query as a
// circuit, which determines the outcome.
//
// It must never return different rows from the circuit, and must never be used while executing a
// block. Package engine must not import it, because the engine is linked into the browser verifier.
package vectorized
