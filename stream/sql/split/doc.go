// Package split divides the SQL of an application between several networks (the parts), each of
// which holds the rows of some values of a partition key, and a parent that combines their results.
//
// It makes the decisions of a distributed query planner that has no shuffle. The bound plan of a
// view shows whether each part can evaluate it alone (distribution.go). Otherwise the text of the
// view is rewritten into two-phase aggregation (aggregate.go, merge.go) or a two-phase top-n
// (top_n.go), after its subqueries have been split in the same way (subquery.go).
//
// Every generated statement is bound against the catalog of the network that will run it, and the
// columns of each view are compared with those of the original.
//
// The package must never emit a view whose rows can differ from those of the original without an
// error. It refuses whatever it does not recognise.
package split
