package legacy

// Queries whose results could lack rows, count them twice or take them out of order.
const (
	// SessionsCloseBeforeTheirResults: with EMIT ON WINDOW CLOSE, a late row that misses a closed
	// session also misses the open windows, running totals, joins and unions above it. Fix: such a
	// view is refused (0A000), unless it has allowed_lateness. Old views keep it.
	SessionsCloseBeforeTheirResults = fixedIn5
	// UncheckedCutover: FROM WINDOW and FROM HEIGHT accept two queries that derive their periods from
	// different columns, or in ways that cannot be compared, so rows can count twice or not at all.
	// Fix: the statement is refused (0A000). Old objects: Compare the totals of such a view around
	// its cutover with those of its inputs.
	UncheckedCutover = fixedIn5
	// LostArrivalOrderIsGuessed: rows are taken by value, by key or stream by stream where a query
	// needs an arrival order that a materialized view, a table or a union does not have. Fix: the
	// query is refused (0A000) until it has sort keys. Old views keep it.
	LostArrivalOrderIsGuessed = fixedIn5
)
