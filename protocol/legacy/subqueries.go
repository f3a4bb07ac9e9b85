package legacy

// Subqueries, scopes and the order of rows.
const (
	// OuterAggregateIsLocal: an aggregate over the columns of an enclosing query belongs to the
	// subquery. Old views keep it.
	OuterAggregateIsLocal = fixedIn2
	// AggregateLevelIgnoresSubqueries: an aggregate over the columns of an enclosing query belongs to
	// the subquery if it contains a subquery itself. Old views keep it.
	AggregateLevelIgnoresSubqueries = fixedIn3
	// GroupsByOuterAggregate: GROUP BY an output whose subquery has an aggregate of the grouped query
	// is not rejected as such, and fails in the planner. Fix: 42803. The search costs a pass over the
	// subquery's plan.
	GroupsByOuterAggregate = fixedIn4
	// DroppedColumnNullsRow: the whole row of a table with a dropped column is NULL in an outer join.
	DroppedColumnNullsRow = fixedIn3
	// NullKeyHasWrongScale: in a join on IS NOT DISTINCT FROM, NULL in a numeric key is stored with
	// the scale of the other side, which suspends a view. Old views keep it.
	NullKeyHasWrongScale = fixedIn3
	// OuterValuesSurviveOuterJoin: an outer join in a nested subquery does not make the values of
	// enclosing queries NULL in its unmatched rows.
	OuterValuesSurviveOuterJoin = fixedIn3
	// RowsLoseOrder: writes and views ignore the order of VALUES, of functions and of subqueries.
	// Fix: they keep it, and plain views store their ORDER BY. Old views keep it.
	RowsLoseOrder = fixedIn3
	// UnusedClausesIgnored: a streaming clause in a place where it has no meaning is ignored. Fix: an
	// error.
	UnusedClausesIgnored = fixedIn3
)
