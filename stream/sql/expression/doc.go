// Package expression binds scalar expressions: operators, casts, CASE, row constructors, arrays,
// field selections and subscripts.
//
// Binder.Expr turns a syntax tree into a scope.Scalar. Its Context specifies which constructs are
// allowed, and collects the aggregate, window and set-returning calls, which need plan nodes of
// their own. Function calls and subqueries are bound by higher layers of the binder, which this
// package reaches through the interfaces Functions and Queries.
package expression
