// Package order makes the order of rows explicit in a plan.
//
// Operators work on multisets, but applications written for PostgreSQL rely on rows keeping the
// order of VALUES, of set-returning functions and of ordered subqueries. Resolve derives the order
// of each node as a list of sort keys, carries the key columns upward as hidden columns where they
// are needed, and adds them to each node that observes an order: the result, LIMIT, DISTINCT ON,
// list aggregates and window functions. The result is an ordinary plan, so it stays deterministic
// and incremental. A plan in which nothing observes an order is unchanged.
//
// The order of each kind of node is:
//
//	VALUES, RETURNING        the position of the row
//	set-returning function   the order of its input, then its ordinality
//	UNION ALL                the index of the branch, then the order within it
//	ORDER BY in a subquery   its keys, which the binder leaves as a Sort without a limit
//	join                     the order of the left side, then that of the right side
//	window function          PARTITION BY and ORDER BY
//	WITH RECURSIVE           the iteration in which UNION ALL produced the row
//	table, GROUP BY          the key
//
// Before that, the same observers, row patterns and as-of joins get the arrival order of the rows
// that come from streams (arrival.go). It is derived separately, because it also breaks ties, and
// because a union merges its branches by arrival although its result lists them one after the
// other. An aggregate or a set operation other than UNION ALL ends it. A materialized view can
// store it in hidden columns (arrival_views.go).
//
// ByRanks replaces the sort keys whose stored order is not their order in SQL: enums and other
// types that are stored as text, and arrays.
//
// This package must never change or reorder the visible columns of a node.
package order
