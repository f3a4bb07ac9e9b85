package session

import (
	"slices"

	"weir/node/pgwire"
	"weir/protocol/legacy"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// warnOfIntervals warns if a materialized view under protocol version 1 or 2 would normalise
// intervals. Many intervals, such as those shorter than a day, are not affected, so the view is not
// refused.
func warnOfIntervals(b *bound, out pgwire.RowWriter) error {
	view, ok := b.stmt.(*sql.CreateView)
	if !ok || view.Plan == nil || !b.state.TxLimits().Rules.Has(legacy.GroupingNormalisesValues) {
		return nil
	}
	rewrites := hasInterval(view.Plan.Schema(), view.Relation.Key)
	plan.Walk(view.Plan, func(n plan.Node) {
		switch n := n.(type) {
		case *plan.Aggregate:
			rewrites = rewrites || len(n.GroupBy) > 0 && hasInterval(n.Input.Schema(), n.GroupBy)
		case *plan.SetOp:
			rewrites = rewrites || hasInterval(n.Schema(), nil)
		}
	})
	if !rewrites {
		return nil
	}
	return out.Notice(&pgwire.Error{
		Severity: "WARNING", SQLState: "01000",
		Message: "on this protocol version the view stores an interval of 45 days as 1 mon 15 days",
		Hint:    "Select the table's key and avoid grouping by intervals, or upgrade to version 3.",
	})
}

// hasInterval reports whether any of the given columns holds intervals. An empty list means all
// columns.
func hasInterval(fields []plan.Field, columns []int) bool {
	for i, f := range fields {
		if (f.Type.Kind == value.Interval || f.Type.Elem == value.Interval) &&
			(len(columns) == 0 || slices.Contains(columns, i)) {
			return true
		}
	}
	return false
}
