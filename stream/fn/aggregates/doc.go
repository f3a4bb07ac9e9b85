// Package aggregates declares the aggregate functions: their names and types, the family that
// determines how their state is maintained, and a naive reference implementation of each. The
// binder, the planner and its rewrite rules, the oracle, the documentation and the tests all use
// these declarations.
//
// To add a function, declare it in a file here, and implement its incremental state under the same
// ID in package agg.
//
// The oracle and proof verification use the naive implementations, so these must not share code
// with package agg.
package aggregates
