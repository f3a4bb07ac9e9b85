// Package unnest implements subquery decorrelation and builds the join tree of a FROM clause.
//
// Subqueries are turned into joins by the method of Neumann and Kemper, "Unnesting Arbitrary
// Queries" (2015), which handles outer references at any position. The input is a plan in which
// outer references and subquery results are expr.Outer nodes, and the output is a plan without
// them. A LATERAL item is decorrelated in the same way as a correlated subquery in an expression.
//
// This package works on plans only and binds no syntax.
package unnest
