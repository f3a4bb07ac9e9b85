// Package group implements incremental GROUP BY aggregation.
//
// For each group that an input delta touches, the operator retracts the old result and inserts the
// new one. Additive aggregates are maintained as running sums. Aggregates that need the rows
// themselves store a sorted multiset, (group, order, value) -> weight. The accumulators of the
// individual functions are in package agg.
package group
