// Package bind is the binder, which turns syntax trees into typed statements over a catalog.
//
//	Raw ─ names, types, overloads ─> Statement{plan.Node, catalog.Relation, ...}
//
// One binder holds the state of one statement. Name lookup, overload resolution, casts and
// SQLSTATEs follow PostgreSQL. The prefix of a file's name says what it binds:
//
//	scope_     names: a scope lists the columns and FROM items that an expression can see
//	type_      coercion, and the types that need special treatment
//	expr_      expressions: a scalar may be an untyped literal until its context coerces it
//	call_      calls of functions, aggregates and window functions
//	from_      FROM items, joins, windows and row patterns
//	query_     the other clauses of a query, set operations and subqueries
//	unnest_    decorrelation, and the join tree of FROM
//	plan_      passes over finished plans
//	dml_       INSERT, UPDATE, DELETE, MERGE and COPY
//	ddl_       CREATE and DROP; sequence_ for sequences and identity columns
//	alter_     changes to existing definitions
//	govern_    roles, privileges, schemas and CALL
//	stmt_      transaction control, settings and EXPLAIN
//	legacy_    what frozen protocol versions do instead
//
// # Queries
//
// A plan has the following shape, with only the nodes that the query needs. It is correct but not
// optimised; package rewrite does that afterwards.
//
//	FROM, WHERE ─> Project ─> Aggregate ─> EmitOnClose ─> Filter ─> Project ─> Over ─> Project
//	     ─> TopN ─> EmitOnClose ─> Project ─> Sort
//
// A subquery is bound to a separate plan, in which outer references are expr.Outer nodes. Its
// result is also an expr.Outer in the expression that contains it. Once the input of the enclosing
// query is planned, the subquery is joined to that input, and both kinds of expr.Outer become
// columns (Neumann and Kemper, "Unnesting Arbitrary Queries", 2015). A LATERAL item is decorrelated
// in the same way. A join without an equality runs as a nested loop.
//
// # Changes to definitions
//
// A bound ALTER contains the new definition, the objects that are dropped with the change, and the
// expressions that rewrite existing rows. Column indexes never change: a dropped column is hidden
// and remains in the stored rows. Every object that depends on a relation is either compatible with
// the new definition or dropped with the change. Otherwise the statement is rejected with 2BP01.
//
// The sequence of a SERIAL or identity column is created by the same statement, before the column
// gets the default that calls nextval on it (see statement.Numbered).
//
// # Invariants
//
// A feature that Weir does not support is rejected with 0A000 and a hint. It must never be accepted
// with a different meaning.
//
// Binding reads nothing but its arguments and modifies nothing. Equal texts over equal catalogs
// produce equal plans, and every plan passes plan.Check. No input causes a panic, except that
// Options.Meter panics when its budget is exhausted.
package bind
