package legacy

// Failed rows. See docs/sql/views.md.
const (
	// FailedRowsOnlyWarn: a view that lacks failed rows can be read, proven, copied and linked, unless
	// it has on_error = 'fail'. Fix: That is refused unless it has on_error = 'warn' or 'skip', or
	// the rows cannot affect the query. Old objects: The upgrade sets on_error = 'warn' on the views
	// that have failed rows, and weir upgrade lists them.
	FailedRowsOnlyWarn = fixedIn5
	// RowsFailOutsideTheirQuery: after FROM WINDOW or FROM HEIGHT, a row that fails in one of the
	// queries is a failed row even in the periods of the other. Old views keep it.
	RowsFailOutsideTheirQuery = fixedIn5
	// FailedMatchAggregateIsNull: an aggregate in MATCH_RECOGNIZE that fails yields NULL. Old views
	// keep it.
	FailedMatchAggregateIsNull = fixedIn5
)
