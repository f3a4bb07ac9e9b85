// Package optimize plans joins. Plan, the cost-based optimizer of ad hoc queries, is a pure
// function from a rewritten plan and statistics to an equivalent plan.
//
// It flattens each tree of joins and filters into a join graph (graph.go), and then
//
//   - factors shared conjuncts out of disjunctions, and derives filters on single relations from
//     them (conditions.go);
//   - closes equalities under transitivity, and copies comparisons with constants along them
//     (classes.go);
//   - restricts the input of a decorrelated aggregate to the groups that can match (reduce.go);
//   - orders inner, left, semi and anti joins by dynamic programming, or greedily if the graph is
//     large (enumerate.go).
//
// It also aggregates before a join where that leaves nothing to aggregate afterwards (eager.go).
// Finally, package rewrite pushes filters down and prunes columns.
//
// Cardinalities come from an Estimator, which evaluates filters over a small sample of each
// relation. The executor uses it too, to choose the build side of a join.
//
// Plans carry the order of rows in explicit sort keys, so the order of joins does not affect it. As
// in package rewrite, no row fails that did not fail before, but a row may be dropped before it
// fails. Plans with volatile functions are left alone.
//
// Statistics are local to a node, so Plan must never be used for views, writes or proofs, or for
// anything else that validators compute. Views and writes get Static instead. It derives the same
// keys and filters, and orders joins by their keys alone (written_order.go). What it reaches,
// including graph.go, conditions.go, classes.go and build.go, is therefore part of the protocol.
package optimize
