// Package windows declares the names and types of the window functions other than aggregates. The
// binder, the planner and its rewrite rules, the documentation and the tests all use these
// declarations.
//
// Package windowfunc implements the functions for the engine, and the oracle has an independent
// implementation. Aggregates over a window frame are declared in package aggregates.
package windows
