// Package query binds queries to logical plans. A plan has the following shape, with only the nodes
// that the query needs:
//
//	FROM, WHERE ─> Project ─> Aggregate ─> EmitOnClose ─> Filter ─> Project ─> Over ─> Project
//	     ─> TopN ─> EmitOnClose ─> Project ─> Sort
//
// These plans are correct but not optimised. Package rewrite applies predicate pushdown, column
// pruning and other rules afterwards.
//
// # Subqueries
//
// A subquery is bound to a separate plan, in which outer references are expr.Outer nodes. Its
// result is also an expr.Outer in the expression that contains it. Once the input of the enclosing
// query is planned, package unnest decorrelates the subquery: it joins the subquery to that input
// and replaces both kinds of expr.Outer with columns.
//
// A join without an equality, and a correlated subquery without one, run as nested loops. The
// budget of the step limits their work.
package query
