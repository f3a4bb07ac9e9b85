package legacy

// Subqueries, scopes and the order of rows.
const (
	// OuterAggregateIsLocal: an aggregate over the columns of an enclosing query belongs to the
	// subquery.
	OuterAggregateIsLocal = fixedIn2 | screened
	// AggregateLevelIgnoresSubqueries: the same happens if the aggregate contains a subquery.
	AggregateLevelIgnoresSubqueries = fixedIn3
	// GroupsByOuterAggregate: GROUP BY an output whose subquery has an aggregate of the grouped query
	// is not rejected as such, and fails in the planner.
	GroupsByOuterAggregate = fixedIn4
	// DroppedColumnNullsRow: the whole row of a table with a dropped column is NULL in an outer join.
	DroppedColumnNullsRow = fixedIn3
	// NullKeyHasWrongScale: in a join on IS NOT DISTINCT FROM, NULL in a numeric key is stored with
	// the scale of the other side, which suspends a view.
	NullKeyHasWrongScale = fixedIn3
	// OuterValuesSurviveOuterJoin: an outer join in a nested subquery does not make the values of
	// enclosing queries NULL in its unmatched rows.
	OuterValuesSurviveOuterJoin = fixedIn3
	// RowsLoseOrder: writes and views ignore the order of VALUES, of functions and of subqueries.
	RowsLoseOrder = fixedIn3 | rowOrder
	// UnusedClausesIgnored: a streaming clause in a place where it has no meaning is ignored.
	UnusedClausesIgnored = fixedIn3 | screened
)
