// Package point implements the point lookup, the executor that answers a single-row query without
// building a circuit.
//
// Of recognises a plan that only filters a scan by equalities and projects columns. In a table or
// view, the equalities must fix the entire key or all columns of an index, through which the row is
// fetched. In a stream, they must include an integer or time column, and Search scans only the
// chunks whose zone maps include the value.
//
// A lookup declines if it cannot be sure of the result, and the query then falls back to another
// executor. It must never return a different result from the circuit, and must never be used while
// executing a block.
package point
