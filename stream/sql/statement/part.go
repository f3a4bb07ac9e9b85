package statement

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
)

// Part is a data-modifying statement in WITH.
type Part struct {
	Statement Statement // Insert, Update or Delete
	Number    int       // number of the plan.Given through which plans read its RETURNING rows
}

// Asked is a query that evaluates expressions with subqueries over rows that a statement supplies
// at run time, as in RETURNING and ON CONFLICT DO UPDATE.
type Asked struct {
	Number int // number of the plan.Given for these rows, whose last column is their 0-based index
	// Plan returns one row for each supplied row, in the same order.
	Plan plan.Node
}

// Returns returns the RETURNING clause of a statement, or nil.
func Returns(stmt Statement) *Returning {
	switch st := stmt.(type) {
	case *Insert:
		return st.Returning
	case *Update:
		return st.Returning
	case *Delete:
		return st.Returning
	}
	return nil
}

// Target returns the relation whose rows a statement changes, or 0.
func Target(stmt Statement) uint32 {
	switch st := stmt.(type) {
	case *Insert:
		return st.Target
	case *Update:
		return st.Target
	case *Delete:
		return st.Target
	case *Merge:
		return st.Target
	}
	return 0
}

// ReadsTarget reports whether the rows of an INSERT must also pass the policies for SELECT, because
// it has a conflict target or returns a column.
func (st *Insert) ReadsTarget() bool {
	ret := st.Returning
	return st.Conflict != nil && !st.Conflict.Any || ret != nil && (ret.Asked != nil ||
		slices.ContainsFunc(ret.Exprs, func(e expr.Expr) bool { return len(expr.Columns(e)) > 0 }))
}
