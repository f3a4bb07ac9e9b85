// Package order makes the order of rows explicit in a plan.
//
// Operators work on multisets, but programs written for PostgreSQL rely on rows keeping the order
// of VALUES, of set-returning functions and of ordered subqueries. Resolve derives the order of
// each node as a list of sort keys, carries the key columns upward as hidden columns where they are
// needed, and adds them to whatever observes an order: the result, LIMIT, DISTINCT ON, list
// aggregates and window functions. The result is an ordinary plan, so it stays deterministic and
// incremental, and a plan in which nothing observes an order is unchanged.
//
//	VALUES, RETURNING        the position of the row
//	set-returning function   the order of its input, then its ordinality
//	UNION ALL                the number of the branch, then the order within it
//	ORDER BY in a subquery   its keys; the binder leaves a Sort without a limit in their place
//	join                     the order of the left side, then that of the right side
//	window function          PARTITION BY and ORDER BY
//	WITH RECURSIVE           the round in which UNION ALL found the row
//	table, GROUP BY          the key
//
// RankEnums replaces sort keys of enum types, whose values are stored as text, by the positions of
// their labels.
//
// What it must never do: change the columns that a node shows, or move them.
package order
