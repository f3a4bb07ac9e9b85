package statement

import (
	"weir/stream/expr"
	"weir/stream/plan"
)

// Merge inserts, updates and deletes rows of a table according to a join.
type Merge struct {
	Info
	Target uint32
	// Source returns the joined rows in the order of the MERGE's source. Each starts with the columns
	// of the target, which are NULL if no row matched.
	Source plan.Node
	// Actions are the WHEN clauses. The first one that applies to a joined row is executed.
	Actions []MergeAction
}

// MergeAction is one WHEN clause. Its expressions read a row of Merge.Source.
type MergeAction struct {
	Matched bool
	When    expr.Expr // the condition after AND, or nil
	// Do is PrivInsert, PrivUpdate or PrivDelete, which is also the privilege that the clause needs,
	// or 0 for DO NOTHING.
	Do  Privilege
	Row []expr.Expr // the new row of INSERT and UPDATE
	// Named lists the columns that UPDATE assigns.
	Named []int
}

// Tag implements Statement.
func (*Merge) Tag() string { return "MERGE" }

func (*Merge) isStatement() {}
